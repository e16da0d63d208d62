import EventLoop

/// Records when each named proposal was made, so that a duty does not repeat it in every round until it is applied.
struct ProposalTimes {
    /// The delay before a change that did not take effect is proposed again.
    static let patience: Duration = .seconds(2)

    private var proposedAt: [String: MonotonicInstant] = [:]
    private var runningJobs: Set<String> = []

    /// Records a proposal. Returns false instead if an earlier one with this name may still take effect.
    mutating func begin(_ name: String, now: MonotonicInstant) -> Bool {
        proposedAt = proposedAt.filter { now - $0.value < Self.patience }
        guard proposedAt[name] == nil else { return false }
        proposedAt[name] = now
        return true
    }

    /// Like `begin`, but also returns false while a job with this name is running.
    mutating func beginJob(_ name: String, now: MonotonicInstant) -> Bool {
        guard !runningJobs.contains(name), begin(name, now: now) else { return false }
        runningJobs.insert(name)
        return true
    }

    /// Restarts the retry delay, because a job's changes are proposed when it ends.
    mutating func endJob(_ name: String, now: MonotonicInstant) {
        runningJobs.remove(name)
        proposedAt[name] = now
    }
}
