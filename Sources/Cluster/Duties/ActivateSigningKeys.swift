import EventLoop
import HashTreeCollections
import Raft
import TrustStore

/// Activates a key once every member can verify with it. Each member must either have reported applying the key, or be
/// stale by now and reject all tokens.
struct ActivateSigningKeys: Duty {
    /// When this leader first saw each pending key in its state, on its own clock.
    private var seenAt: [String: MonotonicInstant] = [:]

    mutating func perform(_ round: inout Round) {
        let pending = round.state.signingKeys.values.filter { $0.state == .pending }
        seenAt = seenAt.filter { seen in pending.contains { $0.kid == seen.key } }
        for key in pending {
            let since = seenAt[key.kid] ?? round.now
            seenAt[key.kid] = since
            // A key without `activateAfter` has no minimum delay.
            let isTime = round.logTime >= (key.activateAfter ?? 0)
            guard isTime else { continue }
            guard round.isAppliedEverywhere(key.version) || round.areLaggingMembersStale(keySeenAt: since) else {
                continue
            }
            round.propose(
                ActivateSigningKey(kid: key.kid, retiringSeconds: round.state.settings.tokenSecondsMax),
                once: "activate \(key.kid)")
        }
    }
}

extension Round {
    func isAppliedEverywhere(_ index: LogIndex) -> Bool {
        state.members.keys.allSatisfy { member in
            member == identity.id || (applied[member] ?? .zero) >= index
        }
    }

    /// Returns true if every member that lacks the key must be stale. Such a member last confirmed its state before
    /// this leader saw the key. One extra second covers the errors of both clocks. A member that has not reported
    /// applying the current staleness bound may still use an older one, so the maximum is assumed in that case.
    fileprivate func areLaggingMembersStale(keySeenAt seenAt: MonotonicInstant) -> Bool {
        // `freshnessSince` is the index of the last change to the staleness bound or policy.
        let isBoundKnown = isAppliedEverywhere(state.cluster?.freshnessSince ?? .zero)
        let bound =
            isBoundKnown ? state.settings.maxStalenessMilliseconds : ClusterSettings.maxStalenessRange.upperBound
        return now - seenAt > .milliseconds(bound) + .seconds(1)
    }
}
