internal import HashTreeCollections
internal import Raft
package import TrustStore

extension TokenView {
    /// The view after these revocations, removals or new CAs. It ignores a change that the state rejects.
    package func applying(_ changes: [any Change], at now: Int64) -> TokenView {
        var next: TrustState = state.forRehearsal
        for (position, change) in changes.enumerated() {
            let proposal = Proposal(
                requestID: RequestID(high: 0, low: UInt64(position)), proposedAfter: next.lastCommandIndex,
                actor: Actor(id: "plan", method: "member", address: nil), change: change)
            _ = next.apply(Command(proposal, stampedAtMilliseconds: now * 1_000), at: next.lastCommandIndex.next)
        }
        var nextKeys: KeyRing = keys
        if next.authorities.count != state.authorities.count { nextKeys.follow(authoritiesIn: next) }
        return TokenView(state: next, keys: nextKeys)
    }
}
