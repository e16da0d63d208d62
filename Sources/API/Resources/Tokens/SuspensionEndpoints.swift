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
            summary: summary, statuses: [200, 400, 404, 409])
    }

    private static func set(isSuspended: Bool, _ body: Body<SuspensionRequestFields>, _ exchange: Exchange)
        async throws(Problem) -> Answer
    {
        let view: TokenView = try await exchange.latestView()
        let subject: String = body.subject
        guard !view.isAPIKey(subject), !PastedToken.isWhole(in: subject) else {
            throw body.problem(\.subject, "is a credential and not its subject, so nothing was changed")
        }
        if case .token(let own) = exchange.caller, isSuspended, own.subject.hasSameBytes(as: subject) {
            throw .conflict("this is your own subject, and you could not resume it; use another credential")
        }
        let change: any Change =
            isSuspended ? SuspendSubject(subject, reason: body.reason) : ResumeSubject(subject, reason: body.reason)
        let acting: Exchange = try await RoleAccess(exchange: exchange).acting(.revoke, making: [change])
        let holds: [Hold] = view.state.suspension(of: subject)?.holds ?? []
        let isKnown: Bool =
            !holds.isEmpty || view.state.tokens(ofSubject: subject).contains { $0.subject.hasSameBytes(as: subject) }
        guard isKnown || body.unseen else {
            throw .notFound(
                "no stored token has this subject, so nothing was changed; check the spelling, or add --unseen")
        }
        if isSuspended ? !holds.contains(where: { $0.roleID == acting.caller.actingRole?.id }) : !holds.isEmpty {
            _ = try await acting.propose(change)
        }
        guard (exchange.member.view.state.suspension(of: subject) != nil) == isSuspended else {
            var problem: Problem = .conflict(
                isSuspended
                    ? "the subject has been resumed since; send a new request"
                    : "your suspension is lifted, but an administrator or another role has also suspended this subject")
            problem.isNewest = true
            throw problem
        }
        var result = Body<SuspensionResultFields> {
            $0.subject = subject
            $0.suspended = isSuspended
        }
        result.warnings =
            isKnown ? [] : ["No stored token has this subject, so the cluster cannot detect a typing error."]
        if !isSuspended, view.state.broadRevocations[RevocationTarget.name(ofSubject: subject)] != nil {
            result.warnings.append(
                "The subject was also revoked, so its older tokens stay rejected. See `credence revoke list`.")
        }
        result.effect = await exchange.effect(wait: body.wait)
        return .sync(result.json)
    }

    private static func list(_ exchange: Exchange) async throws(Problem) -> Answer {
        let page: Page = try Page(exchange.query)
        let state: TrustState = exchange.state
        let only: String? = exchange.query.isGiven("subject") ? try exchange.query.value("subject") ?? "" : nil
        let patterns: [String]? = RoleAccess(exchange: exchange).limitingRoles(.credentials)?.flatMap(\.limits.subjects)
        return try await exchange.list {
            let records: AnySequence<SuspensionRecord> =
                only.map { AnySequence([page.after == nil ? state.suspension(of: $0) : nil].compactMap(\.self)) }
                ?? state.suspensions(after: page.after)
            var items: [Body<SuspensionFields>] = []
            for record in records where patterns.map({ RolePattern.matches(record.subject, anyOf: $0) }) ?? true {
                var item = Body<SuspensionFields> {
                    $0.subject = record.subject
                    $0.createdAt = record.hold.createdAt
                    $0.createdBy = record.hold.createdBy
                }
                item.role = record.hold.roleID.flatMap { state.roles[$0]?.name }
                item.reason = record.hold.reason
                items.append(item)
                if items.count == page.limit { break }
            }
            return items.json()
        }
    }
}
