import Cluster
import Tokens
import TrustStore

/// Commits the changes of one revocation. It runs to its end even if it revokes the caller's own credential.
struct RevocationRun {
    /// Bounds the duration of one request. The client repeats the request for the rest.
    static let itemChangesMax: Int = 500
    private static let roundsMax: Int = 10

    private let exchange: Exchange
    private(set) var revocation: AccessRevocation
    /// The stored items that had a change of their own.
    private(set) var revoked: [AccessItem] = []
    /// The ID of the first revocation that is not of a stored item.
    private(set) var revocationID: String?
    private var itemChangesCount: Int = 0

    init(_ revocation: AccessRevocation, _ exchange: Exchange) throws(Problem) {
        guard revocation.since <= exchange.member.time.roughSeconds else {
            throw .field("since", "is in the future, so nothing was revoked")
        }
        // The revocation would leave the key valid, and publish it in lists and in the audit log.
        guard revocation.holder.kind != .owner || !exchange.view.tokens.isAPIKey(revocation.holder.id) else {
            throw .badRequest("this is an API key and not an owner, so nothing was revoked; use `credence revoke KEY`")
        }
        self.revocation = revocation
        self.exchange = exchange
    }

    mutating func perform() async throws(Problem) {
        for _ in 0..<Self.roundsMax where itemChangesCount < Self.itemChangesMax {
            let (next, actions): (AccessRevocation, [AccessRevocation.Action]) = try await evaluate {
                revocation, view, now in
                var next: AccessRevocation = revocation
                let actions: [AccessRevocation.Action] = next.nextRound(in: view, at: now)
                return (next, actions)
            }
            revocation = next
            if actions.isEmpty { break }
            for action in actions where action.items.isEmpty || itemChangesCount < Self.itemChangesMax {
                try await apply(action)
            }
        }
    }

    func plan(isApplied: Bool) async throws(Problem) -> RevocationPlan {
        try await evaluate { RevocationPlan(of: $0, in: $1, at: $2, isApplied: isApplied) }
    }

    /// Computes a value from the member's newest view, off the request loop.
    func evaluate<Value: Sendable>(_ work: @escaping @Sendable (AccessRevocation, TokenView, Int64) -> Value)
        async throws(Problem) -> Value
    {
        try await exchange.offLoop { [revocation, member = exchange.member] in
            work(revocation, member.view.tokens, member.time.roughSeconds)
        }
    }

    private mutating func apply(_ action: AccessRevocation.Action) async throws(Problem) {
        if !action.items.isEmpty { itemChangesCount += 1 }
        let acting: Exchange = try await RoleAccess(exchange: exchange).acting(.revoke, making: [action.change])
        do throws(ProposeError) {
            let committed: Committed = try await exchange.member.propose(action.change, by: acting.actor)
            if action.items.isEmpty, revocationID == nil { revocationID = committed.result.id }
            revoked += action.items
        } catch .refused(let refusal)
            where [.clientUnknown, .addTokenUnknown, .joinTokenUnknown].contains(refusal.code)
        {
            // It was removed or redeemed meanwhile. The next round finds a certificate that it brought.
        } catch {
            throw Problem(error)
        }
    }
}
