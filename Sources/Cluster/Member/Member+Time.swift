import HashTreeCollections
import JOSE
import Raft
import Tokens
package import TrustStore

extension Member {
    /// Resets the log's time to the cluster's time. New signing keys are first distributed to every member. The
    /// previous keys are retired, because they may have signed tokens that are timestamped in the future.
    package func setTime(by actor: TrustStore.Actor, requestID: RequestID? = nil) async throws(ProposeError) {
        try await readBarrier()
        guard let now = time.seconds else { throw .clockUnsure }
        let state = view.state
        let ahead = state.appliedAtMilliseconds / 1_000 - now
        guard ahead >= SetTime.aheadSecondsMin else {
            throw .refused(
                CommandRefusal(
                    .invalid,
                    "the log's time does not need a reset: it is \(max(0, ahead)) s ahead, and a difference of less than a minute corrects itself"
                ))
        }
        let activeAlgorithms = Set(state.signingKeys.values.filter { $0.state == .active }.map(\.algorithm))
        var keyIDs: [String] = []
        for algorithm in activeAlgorithms.sorted(by: { $0.rawValue < $1.rawValue }) {
            let key = try await SigningKeyFactory(shared).generate(algorithm, activateIn: nil)
            let added = try await propose(key, by: actor)
            _ = try await untilEverywhere(added.index)
            keyIDs.append(key.kid)
        }
        // Distributing the keys took time, so the clock is read again.
        guard let newTime = time.seconds else { throw .clockUnsure }
        _ = try await propose(SetTime(seconds: newTime, keyIDs: keyIDs), by: actor, requestID: requestID)
    }
}
