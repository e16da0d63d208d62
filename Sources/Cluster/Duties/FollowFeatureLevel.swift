import Logging
import TrustStore

/// Raises the cluster's feature level to the highest one that all members report supporting.
struct FollowFeatureLevel: Duty {
    mutating func perform(_ round: inout Round) {
        let common = round.commonFeatureLevel
        guard common > round.state.featureLevel, round.proposals.begin("feature level", now: round.now) else { return }
        round.logger.notice("every member supports feature level \(common); raising the cluster to that level")
        round.propose(RaiseFeatureLevel(common))
    }
}
