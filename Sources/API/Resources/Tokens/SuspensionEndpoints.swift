import Bodies
import Cluster
import HashTreeCollections
import Intake
import JOSE
import Tokens
import TrustStore

/// Suspends and resumes subjects. The subject is in the body, because it can contain slashes.
enum SuspensionEndpoints {
    static let all: [Endpoint] = [
        .post(
            "/1.0/subjects/suspend",
            document(
                "suspendSubject",
                "Reject all tokens and API keys of a subject, including later ones, until it is resumed"),
            reading: SuspensionRequestFields.self
        ) { (exchange, body) async throws(Problem) in
            try await set(isSuspended: true, body, exchange)
        },
        .post(
            "/1.0/subjects/resume",
            document("resumeSubject", "Resume a suspended subject. A role can lift only its own suspension"),
            reading: SuspensionRequestFields.self
        ) { (exchange, body) async throws(Problem) in
            try await set(isSuspended: false, body, exchange)
        },
        .getWaiting("/1.0/subjects/suspended", listing, list),
    ]

    private static let listing = EndpointDocument(
        id: "listSuspensions", tag: .tokens, access: .read, role: .credentials, result: .array(SuspensionFields.schema),
        summary: "List the suspended subjects. The ID of an item is its subject",
        query: EndpointDocument.Parameter.page + [.init(name: "subject", summary: "Return only this subject.")])

    private static func document(_ id: String, _ summary: String) -> EndpointDocument {
        EndpointDocument(
            id: id, tag: .tokens, access: .admin, role: .revoke, result: SuspensionResultFields.schema,
            summary: summary, statuses: [200, 400, 404, 409], effect: .inHandler)
    }

    private static func set(isSuspended: Bool, _ body: Body<SuspensionRequestFields>, _ exchange: Exchange)
        async throws(Problem) -> Answer
    {
        let view: TokenView = try await exchange.latestView()
        guard !view.isAPIKey(body.subject), !PastedToken.isWhole(in: body.subject) else {
            throw body.problem(\.subject, "is a credential and not its subject, so nothing was changed")
        }
        let subjects: [String] = try await subjects(
            meantBy: body.subject, isSuspended: isSuspended, in: view.state, exchange)
        let subject: String = subjects[0]
        if case .token(let own) = exchange.caller, isSuspended,
            subjects.contains(where: { view.token(own, actsAs: $0) })
        {
            throw .conflict("this is your own subject, and you could not resume it; use another credential")
        }
        let isByRole: Bool = RevokeEndpoint.roles(of: exchange) != nil
        let requested: [any Change] = subjects.map { subject in
            guard isSuspended else { return ResumeSubject(subject, reason: body.reason) }
            return view.suspending(subject, reason: body.reason, isByRole: isByRole)
        }
        let acting: Exchange = try await RoleAccess(exchange: exchange).acting(.revoke, making: requested)
        let isKnown: Bool = isKnown(subject, in: view.state)
        let adviceForAddress: String? = PersonAddress(subject, in: view.state).adviceIfUnknown
        // With `unseen`, the caller confirms a subject of which the cluster has no record.
        let acceptsUnknown: Bool = body.unseen ?? (adviceForAddress == nil || !isSuspended)
        guard isKnown || acceptsUnknown else {
            throw .notFound(
                adviceForAddress
                    ?? "no stored token has this subject, so nothing was changed; check the spelling, or add --unseen")
        }
        let changes: [any Change] = zip(subjects, requested).compactMap { subject, change in
            let holds: [Hold] = view.state.suspension(of: subject)?.holds ?? []
            guard var suspension = change as? SuspendSubject else { return holds.isEmpty ? nil : change }
            // Each role has its own hold on a subject, and so do the administrators.
            if holds.contains(where: { $0.roleID == acting.caller.actingRole?.id }) { suspension.isRepetition = true }
            return suspension
        }
        let isRetry: Bool = try await exchange.earlierResult() != nil
        if !isRetry {
            // Without the note, a retry would reverse what another caller has done since.
            if changes.isEmpty { await exchange.noteCompletion() } else { try await acting.propose(inOrder: changes) }
        }
        for subject in subjects {
            try require(subject, isSuspended: isSuspended, isRetry: isRetry, in: exchange.member.view.state)
        }
        var result = Body<SuspensionResultFields> {
            $0.subject = subject
            $0.suspended = isSuspended
        }
        result.warnings =
            isKnown ? [] : ["No stored token has this subject, so the cluster cannot detect a typing error."]
        if isSuspended, let adviceForAddress, !isKnown || hasStaffTokens(subject, in: view.state) {
            result.warnings.append("This does not keep anyone from signing in. " + adviceForAddress)
        }
        if !isSuspended, view.state.broadRevocations[RevocationTarget.name(ofSubject: subject)] != nil {
            result.warnings.append(
                "The subject was also revoked, so its older tokens stay rejected. See `credence revoke list`.")
        }
        result.email = view.state.person(subject)?.email
        result.effect = await exchange.effect(wait: body.wait, default: .everywhere)
        if isSuspended { await addRemainder(to: &result, addresses: Array(subjects.dropFirst()), exchange) }
        return .sync(result.json)
    }

    /// The subject in a request. For a person, who may be given by their address, the subjects that equal that address follow.
    private static func subjects(meantBy text: String, isSuspended: Bool, in state: TrustState, _ exchange: Exchange)
        async throws(Problem) -> [String]
    {
        let roles: [RoleRecord]? = RevokeEndpoint.roles(of: exchange)
        var person: PersonRecord? = state.person(text)
        let address = PersonAddress(person?.email ?? text, in: state, roles: roles)
        if person == nil { person = try address.onlyPerson() }
        guard let subject: String = person?.subject else { return [text] }
        // The tokens of a reused address may belong to another of its owners.
        let others: [PersonRecord] = address.people.filter { $0.subject != subject }
        let isAnotherSuspended: Bool = others.contains { state.suspension(of: $0.subject) != nil }
        let resumesAddress: Bool = !isSuspended && state.suspension(of: subject) != nil && !isAnotherSuspended
        let suspendsAddress: Bool = isSuspended && others.allSatisfy { state.suspension(of: $0.subject) != nil }
        guard others.isEmpty || resumesAddress || suspendsAddress else { return [subject] }
        guard !address.people.isEmpty else { return [subject] }
        let spellings: [String] = try await exchange.offLoop { address.spellings }
        return [subject] + spellings.filter { $0 != subject }
    }

    /// Whether the subject has tokens that staff would have. A customer has only API keys without administrative access.
    private static func hasStaffTokens(_ subject: String, in state: TrustState) -> Bool {
        state.tokens(ofSubject: subject).contains { $0.apiKey == nil || $0.mayIssueTokens }
    }

    private static func isKnown(_ subject: String, in state: TrustState) -> Bool {
        state.suspension(of: subject) != nil || state.person(subject) != nil
            || state.oauthClient(withSubject: subject)?.chosenID != nil
            || state.tokens(ofSubject: subject).contains { $0.subject.hasSameBytes(as: subject) }
    }

    /// The suspension is committed, so a busy member must not turn the response into an error.
    private static func addRemainder(
        to result: inout Body<SuspensionResultFields>, addresses: [String], _ exchange: Exchange
    ) async {
        let subject: String = result.subject
        let roles: [RoleRecord]? = RevokeEndpoint.roles(of: exchange)
        let remainder: SuspensionRemainder? = try? await exchange.offLoop { [member = exchange.member] in
            SuspensionRemainder(
                of: subject, addresses: addresses, roles: roles, in: member.view.tokens, at: member.time.roughSeconds)
        }
        guard let remainder else {
            return result.warnings.append("The member was too busy to check what still works. Repeat the request.")
        }
        result.remainder = PlanReport.remainder(remainder.stillWorks)
        result.warnings += remainder.warnings
    }

    /// Throws unless the newest state has the result that the request wanted.
    private static func require(_ subject: String, isSuspended: Bool, isRetry: Bool, in state: TrustState)
        throws(Problem)
    {
        let hasSuspension = state.suspension(of: subject) != nil
        guard hasSuspension != isSuspended else { return }
        let message: String
        if isSuspended {
            message = "the subject has been resumed since; send a new request"
        } else if isRetry {
            message =
                "this Idempotency-Key has already been used, and the subject is suspended; to resume it, retry with a new Idempotency-Key"
        } else {
            message = "your suspension is lifted, but an administrator or another role has also suspended this subject"
        }
        var problem: Problem = .conflict(message)
        // This stops the API handler from catching up with the leader and trying the request again.
        problem.isNewest = true
        throw problem
    }

    private static func list(_ exchange: Exchange) async throws(Problem) -> Answer {
        let page: Page = try Page(exchange.query)
        let state: TrustState = exchange.state
        let subject: String? =
            if exchange.query.isGiven("subject") { try exchange.query.value("subject") ?? "" } else { nil }
        // Nil for a caller with the read scope, who sees every subject.
        let patterns: [String]? = RoleAccess(exchange: exchange).limitingRoles(.credentials)?.flatMap(\.limits.subjects)
        return try await exchange.list(
            limit: page.limit, of: { suspensions(of: subject, on: page, in: state) },
            where: { record in patterns.map { RolePattern.matches(record.subject, anyOf: $0) } ?? true },
            as: { describe($0, in: state).json })
    }

    /// - Parameter subject: Nil for all subjects.
    private static func suspensions(of subject: String?, on page: Page, in state: TrustState) -> AnySequence<
        SuspensionRecord
    > {
        guard let subject else { return state.suspensions(after: page.after) }
        // A subject has at most one record, which is on the first page.
        guard page.after == nil, let record = state.suspension(of: subject) else { return AnySequence([]) }
        return AnySequence([record])
    }

    private static func describe(_ record: SuspensionRecord, in state: TrustState) -> Body<SuspensionFields> {
        Body {
            $0.subject = record.subject
            $0.createdAt = record.hold.createdAt
            $0.createdBy = record.hold.createdBy
            $0.role = record.hold.roleID.flatMap { state.roles[$0]?.name }
            $0.reason = record.hold.reason
            $0.email = state.person(record.subject)?.email
            $0.createdByName = state.name(ofActor: record.hold.createdBy)
        }
    }
}
