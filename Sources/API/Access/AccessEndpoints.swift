import Bodies
import Cluster
import JOSE
import Raft
import Tokens
import TrustStore

/// Lists and revokes the credentials of one owner.
enum AccessEndpoints {
    static let all: [Endpoint] = [
        .getWaiting("/1.0/access", listing) { (exchange) async throws(Problem) in try await list(exchange) },
        .post("/1.0/access/revoke", revoking, reading: AccessRevocationRequestFields.self) {
            (exchange, request) async throws(Problem) in
            .sync(try await revoke(request, exchange).json)
        },
    ]

    private static func revoke(_ request: Body<AccessRevocationRequestFields>, _ exchange: Exchange)
        async throws(Problem) -> Body<AccessRevocationResultFields>
    {
        let extent = extent(of: request)
        // Without `since`, all descendants are revoked, whenever they were issued.
        let since = request.since ?? 0
        guard request.since == nil || extent != .own else {
            throw request.problem(\.since, "requires with_descendants")
        }
        let view: TokenView = try await exchange.latestView()
        let now: Int64 = exchange.member.time.roughSeconds
        let advice: [String] = try await exchange.offLoop {
            extent == .descendants ? [] : Resolver(in: view, at: now).warnings(forSubject: request.of)
        }
        let revocation = AccessRevocation(
            of: .holder(request.of), extent: extent, since: since, reason: request.reason,
            groupID: RequestID.random().description)
        let earlierUndoIDs: [String]? = try await RevocationRun.earlierUndoIDs(exchange)
        let isRetry: Bool = earlierUndoIDs != nil
        let run = try await RevocationRun.perform(revocation, mode: isRetry ? .retry : .whole, exchange)
        let undoIDs: [String] = earlierUndoIDs ?? run.undoIDs

        let after: MemberView = exchange.member.view
        let remaining: [AccessItem] = run.after.graph.items.filter { !$0.standing.hasEnded }
        let revoked = revokedItems(of: run, remaining: remaining)
        let isComplete: Bool = isRetry || !remaining.contains(where: run.revocation.includes)
        if isComplete, !isRetry, !run.hasIdempotencyKey { await exchange.noteCompletion(undoIDs) }

        var result = Body<AccessRevocationResultFields>()
        result.effect = await RevocationEffect.report(
            id: run.revocationID ?? earlierUndoIDs?.first ?? String(after.index.rawValue), index: after.index,
            wait: exchange.wait(inBody: request.wait, default: .committed), at: exchange.member)
        result.of = request.of
        result.complete = isComplete
        result.revoked = AccessReport.list(revoked.map(\.afterRevocation), in: after.state)
        // `total` can exceed the number of items, because one item can stand for many similar API keys.
        result.revokedCount = revoked.total
        result.remaining = AccessReport.list(remaining, in: after.state)
        result.remainingCount = remaining.total

        var warnings: [String] = isRetry ? [Notice.repeatedRequest] : []
        // `isMade` marks a descendant, so this means that the owner has no stored credential of its own.
        if extent != .descendants, !isRetry, run.before.graph.items.allSatisfy(\.isMade) {
            warnings.append(AccessReport.unknownHolderWarning(request.of))
        }
        if extent != .own {
            if let untraced = AccessReport.untracedWarning(since: since, in: after.tokens, at: now) {
                warnings.append(untraced)
            }
            if remaining.contains(where: \.kind.isShared) { warnings.append(AccessReport.sharedItemsWarning) }
        }
        result.warnings = warnings + advice + run.after.warnings
        result.remainder = PlanReport.remainder(run.after.stillWorks)
        result.undoIDs = undoIDs.unlessEmpty
        if !isRetry { result.ends = Body(CredentialLoss(of: [run.before])) }
        if extent != .own, !undoIDs.isEmpty {
            result.descendantUndoIDs = RevocationRun.descendantUndoIDs(among: undoIDs, in: after.state)
        }
        return result
    }

    private static func extent(of request: Body<AccessRevocationRequestFields>) -> AccessRevocation.Extent {
        if request.onlyDescendants { return .descendants }
        return request.withDescendants ? .ownAndDescendants : .own
    }

    /// Includes the tokens that were revoked by subject or by trace, which had no change of their own.
    private static func revokedItems(of run: RevocationRun, remaining: [AccessItem]) -> [AccessItem] {
        let listedIDs = Set((remaining + run.revoked).map(\.id))
        let revokedIndirectly = run.before.graph.items.filter { item in
            !item.standing.hasEnded && item.kind == .token && !listedIDs.contains(item.id)
        }
        return run.revoked + revokedIndirectly
    }

    private static func list(_ exchange: Exchange) async throws(Problem) -> Answer {
        if exchange.query.isGiven("administrators", as: "true") || exchange.query.isGiven("audience") {
            return try await listByAccess(exchange)
        }
        guard let holder = try exchange.query.value("of"), !holder.isEmpty else {
            throw .badRequest("query parameter of is required: \(AccessRevocationRequestFields.ownerForms)")
        }
        guard let since = Int64(try exchange.query.value("since") ?? "0"), since >= 0 else {
            throw .badRequest("query parameter since must be a time in Unix seconds")
        }
        let view = exchange.view.tokens
        let now = exchange.member.time.roughSeconds
        let address = PersonAddress(holder, in: view.state)
        let person: PersonRecord? = try address.onlyPerson()
        return try await exchange.lookUp {
            let owners: [String] = person.map { [$0.subject] + address.spellings } ?? [holder]
            var items = owners.flatMap { Self.items(of: $0, since: since, in: view, at: now) }
            var seenIDs: Set<String> = []
            items.removeAll { $0.isDeleted || !seenIDs.insert($0.id).inserted }
            let warning = AccessReport.untracedWarning(since: since, in: view, at: now)
            var access = Body<OwnerAccessFields>()
            access.of = holder
            access.items = AccessReport.list(items, in: view.state)
            access.count = items.total
            access.warnings = [warning].compactMap(\.self)
            return access.json
        }
    }

    /// Lists the administrators, or everything that reaches one audience.
    private static func listByAccess(_ exchange: Exchange) async throws(Problem) -> Answer {
        guard ["administrators", "audience", "of", "since"].count(where: exchange.query.isGiven) == 1 else {
            throw .badRequest("query parameters administrators and audience cannot be combined with any other")
        }
        let audience: String? = try exchange.query.value("audience")
        if exchange.query.isGiven("audience"), audience == nil || audience == Audiences.any {
            throw .badRequest("query parameter audience must name one service, or \(Audiences.cluster)")
        }
        let view: TokenView = exchange.view.tokens
        let now: Int64 = exchange.member.time.roughSeconds
        return try await exchange.lookUp {
            let items: [AccessItem] = audience.map { view.items(reaching: $0, at: now) } ?? view.administrators(at: now)
            var access = Body<OwnerAccessFields>()
            access.of = ""
            access.items = AccessReport.list(items, in: view.state)
            access.count = items.total
            access.warnings = [AccessReport.unstoredAdministratorsWarning]
            return access.json
        }
    }

    /// If no item belongs to exactly this owner, the text may still identify a single credential or owner.
    private static func items(of holder: String, since: Int64, in view: TokenView, at now: Int64) -> [AccessItem] {
        let items = AccessGraph(of: .holder(holder), since: since, in: view, at: now).items
        guard items.isEmpty else { return items }
        let matches = Resolver(in: view, at: now).resolve(holder)
        guard matches.count == 1 else { return [] }
        return AccessGraph(of: matches[0], since: since, in: view, at: now).items
    }

    private static let listing = EndpointDocument(
        id: "listAccess", tag: .access, access: .admin, result: OwnerAccessFields.schema,
        summary:
            "List an owner's stored credentials and the stored credentials that descend from them. The response has at most \(AccessReport.itemsMax) items, working ones first. Unnamed tokens are not stored and do not appear",
        query: [
            EndpointDocument.Parameter(name: "of", summary: "The owner: \(AccessRevocationRequestFields.ownerForms)."),
            EndpointDocument.Parameter(
                name: "administrators",
                summary:
                    "Set to true, instead of giving an owner, to list everything that grants cluster administration."),
            EndpointDocument.Parameter(
                name: "audience",
                summary:
                    "Instead of an owner: list everything that has or can get a token for this audience, including the administrators."
            ),
            EndpointDocument.Parameter(
                name: "since", schema: .integer,
                summary: "Unix seconds. Omits descendants that the owner issued before this time."),
        ],
        statuses: [200, 400, 409],
        exceptions: [.paging: "The result is one report, which counts the items that it omits."])

    private static let revoking = EndpointDocument(
        id: "revokeAccess", tag: .access, access: .admin, result: AccessRevocationResultFields.schema,
        summary:
            "Revoke an owner's certificates, OAuth clients, enrollment tokens and tokens, and optionally everything that they issued. Repeat the request while the response has complete set to false",
        statuses: [200, 400],
        effect: .inHandler)
}
