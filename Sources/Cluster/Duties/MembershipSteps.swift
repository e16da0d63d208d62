import EventLoop
import Raft

/// When the leader last took a step towards the membership that operators wish for.
struct MembershipSteps {
    private var steps = Throttle(.seconds(1))
    private var handOvers = Throttle(.seconds(30))
    /// Who was handed the leadership to last, and did not take it.
    private(set) var lastHeir: MemberID?

    mutating func begin(now: MonotonicInstant) -> Bool { steps.admits(now) }

    /// Nothing is taken while leadership is handed over, and an heir that cannot take it is found out only by waiting.
    mutating func beginHandOver(to heir: MemberID, now: MonotonicInstant) -> Bool {
        guard handOvers.admits(now) else { return false }
        lastHeir = heir
        return true
    }
}
