import EventLoop
import HashTreeCollections
import TrustStore

/// Deletes the revocations of expired tokens. Scanning millions of them is slow, so it runs rarely and off the loop.
struct ForgetEndedRevocations: Duty {
    static let period: Duration = .seconds(600)
    /// The maximum number of results per scan. The next scan finds the rest.
    static let foundMax = 100_000

    private var searches = Throttle(period)
    /// The IDs of expired tokens whose revocations have been found but not yet deleted.
    var found: [String] = []

    mutating func perform(_ round: inout Round) {
        guard round.mayForget else { return }
        if !found.isEmpty {
            // Propose one entry per round, so that other changes can be interleaved.
            let batch = Array(found.prefix(RevokeTokens.countMax))
            found.removeFirst(batch.count)
            return round.propose(ForgetRevocations(tokenIDs: batch))
        }
        guard !round.state.revokedTokens.isEmpty, searches.admits(round.now) else { return }
        let revoked = round.state.revokedTokens
        let expiredBefore = round.state.appliedAtMilliseconds / 1_000 - TrustState.endedSecondsMin
        round.send("find ended revocations") { context in
            let tokenIDs: [String]? = try? await context.shared.loop.runLong {
                revoked.ended(before: expiredBefore, max: Self.foundMax)
            }
            return { duties, _ in
                duties.with(Self.self) { $0.found = tokenIDs ?? [] }
                return []
            }
        }
    }
}
