import EventLoop
import TrustStore

/// Deletes the records of revoked API keys while the table of stored tokens is crowded.
///
/// A search reads every record, so it runs off the loop. It runs hourly, unless a new revocation can free urgently needed
/// room.
struct ForgetRevokedKeys: Duty {
    private var searches: Throttle = Throttle(.seconds(3_600))
    private var urgentSearches: Throttle = Throttle(.seconds(60))
    /// Whether a token was revoked since the last urgent search.
    private var hasNewRevocations: Bool = true
    /// The IDs of the keys that have been found but not yet deleted.
    private var found: ArraySlice<String> = []

    mutating func perform(_ round: inout Round) {
        if round.changed.contains(.revokedTokens) { hasNewRevocations = true }
        guard round.mayForget else { return }
        guard found.isEmpty else {
            // Propose one entry per round, so that other changes can be interleaved.
            let batch = Array(found.prefix(ForgetAPIKeys.countMax))
            found.removeFirst(batch.count)
            return round.propose(ForgetAPIKeys(tokenIDs: batch).withSubject(in: round.state))
        }
        let reclamation = KeyReclamation(round.state)
        guard reclamation.isDue else { return }
        let isUrgent: Bool = reclamation.isAlmostFull && hasNewRevocations && urgentSearches.admits(round.now)
        guard searches.admits(round.now) || isUrgent else { return }
        let hasBegun: Bool = round.send("find revoked API keys") { [now = round.time] context in
            let ids: [String]? = try? await context.shared.loop.runLong { reclamation.select(at: now) }
            return { duties, _ in
                duties.with(Self.self) { $0.found = ArraySlice(ids ?? []) }
                return []
            }
        }
        if isUrgent, hasBegun { hasNewRevocations = false }
    }
}
