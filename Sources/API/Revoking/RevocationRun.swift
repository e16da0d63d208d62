import Cluster
import HashTreeCollections
import Tokens
import TrustStore

/// Plans one revocation, commits its changes and checks the result. It runs to its end even if it revokes the caller's own credential.
struct RevocationRun {
    /// Bounds the duration of one request. The client repeats the request for the rest.
    static let itemChangesMax: Int = 500
    private static let roundsMax: Int = 10
    private static let noRoomWarning: String =
        "There is no room to revoke the subject. Its API keys and stored tokens will be revoked by their IDs instead, "
        + "which cannot be undone. JWTs that are not stored will keep working."

    enum Mode {
        /// Only plans, and commits nothing.
        case dryRun
        /// Commits the only revocation of a request, or one of several.
        case whole, part
        /// Only checks what still works, because an earlier attempt of the request has committed the revocation.
        case retry
    }

    /// One planning step. A change can uncover more to revoke, so a run plans again after each round of actions.
    private struct Round: Sendable {
        let plan: RevocationPlan
        let actions: [AccessRevocation.Action]
        /// The revocation with which to plan the next round.
        let next: AccessRevocation

        /// Whether one change ends everything in the plan, so that a further round finds only newer credentials.
        var isCompleteWithOneChange: Bool {
            guard next.extent == .own, actions.count == 1 else { return false }
            let working: [AccessItem] = plan.graph.items.filter { next.includes($0) && !$0.standing.hasEnded }
            return working.allSatisfy { $0.subject == next.holder.id || actions[0].items.contains($0) }
        }
    }

    private let exchange: Exchange
    let revocation: AccessRevocation
    /// The plans from before the first change and after the last one. In a dry run, they are the same.
    let before: RevocationPlan
    private(set) var after: RevocationPlan
    /// The IDs of the committed revocations that can be undone.
    private(set) var undoIDs: [String] = []
    /// The stored items that had a change of their own.
    private(set) var revoked: [AccessItem] = []
    /// The ID of the first revocation that is not of a stored item.
    private(set) var revocationID: String?
    /// What a dry run has found besides the warnings of its plan.
    private(set) var warnings: [String] = []
    /// Whether a change of this run has the request's `Idempotency-Key`. Otherwise, the request needs a note in the log.
    private(set) var hasIdempotencyKey: Bool = false
    private var itemChangesCount: Int = 0
    /// The refusal of a subject's revocation for lack of room. Later rounds then revoke its stored tokens by their IDs.
    private var capacityProblem: Problem?

    /// Plans the revocation, and commits it unless the mode is `dryRun` or `retry`.
    static func perform(_ revocation: AccessRevocation, mode: Mode, _ exchange: Exchange) async throws(Problem)
        -> RevocationRun
    {
        guard revocation.since <= exchange.member.time.roughSeconds else {
            throw .field("since", "is in the future, so nothing was revoked")
        }
        // The revocation would leave the key valid, and publish it in lists and in the audit log.
        guard revocation.holder.kind != .owner || !exchange.view.tokens.isAPIKey(revocation.holder.id) else {
            throw .badRequest("this is an API key and not an owner, so nothing was revoked; use `credence revoke KEY`")
        }
        if revocation.holder.kind == .certificate {
            try requireRevocable(revocation.holder.id, in: exchange.state)
        }
        let first: Round = try await round(of: revocation, isApplied: mode == .retry, exchange)
        var run = RevocationRun(exchange: exchange, revocation: revocation, before: first.plan, after: first.plan)
        switch mode {
        case .retry: break
        case .dryRun: await run.checkRoom(for: first)
        case .whole, .part: try await run.commit(from: first, isWholeRequest: mode == .whole)
        }
        return run
    }

    private mutating func checkRoom(for round: Round) async {
        for action in round.actions where Self.revokesSubject(action) {
            if await lacksRoom(for: action) { warnings = [Self.noRoomWarning] }
        }
    }

    private mutating func commit(from first: Round, isWholeRequest: Bool) async throws(Problem) {
        var round: Round = first
        // The usual offboarding is one change. A retry then finds it even if its outcome was unknown.
        var isOnlyChange: Bool = isWholeRequest && round.isCompleteWithOneChange
        for _ in 0..<Self.roundsMax {
            // The limit applies only to the changes of stored items.
            for action in round.actions where action.items.isEmpty || hasRoomForItemChange {
                do throws(Problem) {
                    try await apply(action, withIdempotencyKey: isOnlyChange && action.hasUndoID)
                } catch {
                    guard error.isAboutCapacity, Self.revokesSubject(action) else {
                        throw error
                    }
                    capacityProblem = error
                }
            }
            isOnlyChange = false
            round = try await Self.round(of: round.next, isApplied: true, exchange)
            after = round.plan
            if round.actions.isEmpty || !hasRoomForItemChange { break }
        }
        guard var problem: Problem = capacityProblem else { return }
        let count: Int = revoked.count { $0.kind == .token }
        let rest: String = round.actions.isEmpty ? "" : "It has more that still work, so repeat the request. "
        problem.message =
            "there is no room to revoke the subject, so \(count) of its API keys and stored tokens were revoked permanently by their IDs. "
            + "\(rest)JWTs that are not stored still work. Suspend the subject to stop them. Do not undo other revocations to make room"
        throw problem
    }

    /// The IDs for an undo, if an earlier attempt has completed this request. Throws if one of them has been undone.
    static func earlierUndoIDs(_ exchange: Exchange) async throws(Problem) -> [String]? {
        guard let ids: [String] = try await exchange.earlierResult() else { return nil }
        let state: TrustState = exchange.member.view.state
        let undone: String? = ids.first {
            state.broadRevocation(id: $0) == nil && state.descendantRevocation(id: $0) == nil
        }
        guard let undone else { return ids }
        throw Problem(
            CommandRefusal(
                .requestReused,
                "this Idempotency-Key created the revocation \(undone), which has since been undone or replaced; to revoke again, retry with a new Idempotency-Key"
            ))
    }

    /// The IDs among these that belong to revocations of descendants.
    static func descendantUndoIDs(among ids: [String], in state: TrustState) -> [String] {
        ids.filter { state.descendantRevocation(id: $0) != nil }
    }

    /// Throws if revoking the certificate with this fingerprint would have no effect.
    static func requireRevocable(_ fingerprint: String, in state: TrustState) throws(Problem) {
        guard state.isClusterAuthority(fingerprint) else { return }
        throw .badRequest(
            "this is the cluster's own CA, which cannot be revoked; to replace it, run `credence cluster rotate-authority`. "
                + "Its client certificates have their own trust store entries, so revoke them by name")
    }

    private static func revokesSubject(_ action: AccessRevocation.Action) -> Bool {
        guard case .subject? = (action.change as? Revoke)?.target else { return false }
        return true
    }

    private func lacksRoom(for action: AccessRevocation.Action) async -> Bool {
        do throws(Problem) {
            _ = try await RoleAccess(exchange: exchange).acting(.revoke, making: [action.change])
        } catch {
            return error.isAboutCapacity
        }
        return exchange.state.broadRevocations.count >= exchange.state.broadRevocationsMax + SignOuts.reservedRows
    }

    private var hasRoomForItemChange: Bool { itemChangesCount < Self.itemChangesMax }

    /// Plans with the member's newest view, off the request loop.
    private static func round(of revocation: AccessRevocation, isApplied: Bool, _ exchange: Exchange)
        async throws(Problem) -> Round
    {
        try await exchange.offLoop { [member = exchange.member] in
            let view: TokenView = member.view.tokens
            let now: Int64 = member.time.roughSeconds
            let plan = RevocationPlan(of: revocation, in: view, at: now, isApplied: isApplied)
            var next: AccessRevocation = revocation
            let actions: [AccessRevocation.Action] = next.nextRound(in: view, at: now, plan: plan)
            return Round(plan: plan, actions: actions, next: next)
        }
    }

    private mutating func apply(_ action: AccessRevocation.Action, withIdempotencyKey: Bool) async throws(Problem) {
        if !action.items.isEmpty { itemChangesCount += 1 }
        let acting: Exchange = try await RoleAccess(exchange: exchange).acting(.revoke, making: [action.change])
        let requestID: RequestID? = if withIdempotencyKey { try acting.requestID } else { nil }
        do throws(ProposeError) {
            let committed: Committed = try await exchange.member.propose(
                action.change, by: acting.actor, requestID: requestID)
            if requestID != nil { hasIdempotencyKey = true }
            if action.items.isEmpty, revocationID == nil { revocationID = committed.result.id }
            revoked += action.items
            if action.hasUndoID { undoIDs.append(committed.result.id) }
        } catch .refused(let refusal)
            where [.clientUnknown, .addTokenUnknown, .joinTokenUnknown].contains(refusal.code)
        {
            // The client or token was removed or redeemed meanwhile. If an enrollment token added a certificate, the next
            // round finds that.
        } catch {
            throw Problem(error)
        }
    }
}
