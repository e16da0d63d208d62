import Raft
import TrustStore

/// Records in the log when every member has applied the end of the staleness policy `serve`.
struct FollowStalenessPolicy: Duty {
    mutating func perform(_ round: inout Round) {
        guard let end: LogIndex = round.state.cluster?.servedUntil, end > .zero, round.isAppliedEverywhere(end) else {
            return
        }
        round.propose(ConfirmStalenessPolicy(endedAt: end), once: "confirm the staleness policy")
    }
}
