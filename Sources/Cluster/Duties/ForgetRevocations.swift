import EventLoop
import HashTreeCollections
import TrustStore

/// Forgets revocations of tokens that are over. Looking through millions takes long, so it happens seldom and off the loop.
struct ForgetEndedRevocations: Duty {
    static let period: Duration = .seconds(600)
    /// Found at a time; what is beyond that is found the next time.
    static let foundMax = 100_000

    private var searches = Throttle(period)
    /// Ids of revoked tokens that are over, found and not yet forgotten.
    var found: [String] = []

    mutating func perform(_ round: inout Round) {
        guard round.mayForget else { return }
        if !found.isEmpty {
            // One entry at a time, so that changes of others find room between.
            let some = Array(found.prefix(RevokeTokens.countMax))
            found.removeFirst(some.count)
            return round.propose(ForgetRevocations(tokenIDs: some))
        }
        guard !round.state.revokedTokens.isEmpty, searches.admits(round.now) else { return }
        let revoked = round.state.revokedTokens
        let limit = round.state.appliedAtMilliseconds / 1_000 - TrustState.endedSecondsMin
        round.send("find ended revocations") { context in
            let found =
                (try? await context.shared.loop.runLong { revoked.ended(before: limit, max: Self.foundMax) }) ?? []
            return { duties, _ in
                duties.with(Self.self) { $0.found = found }
                return []
            }
        }
    }
}
