import EventLoop
import TrustStore

/// Removes obsolete entries from the table of subject, session, key and certificate revocations.
struct SweepBroadRevocations: Duty {
    private var sweeps = Throttle(.seconds(600))

    mutating func perform(_ round: inout Round) {
        guard round.mayForget, sweeps.admits(round.now) else { return }
        if ForgetBroadRevocations.isDue(in: round.state, at: round.logTime) { round.propose(ForgetBroadRevocations()) }
    }
}
