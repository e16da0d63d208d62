import EventLoop

/// Records when each named proposal was made.
struct ProposalTimes {
    /// The delay before a change that did not take effect is proposed again.
    static let patience: Duration = .seconds(2)

    private var begun: [String: MonotonicInstant] = [:]
    private var jobs: Set<String> = []

    mutating func begin(_ name: String, now: MonotonicInstant) -> Bool {
        begun = begun.filter { now - $0.value < Self.patience }
        guard begun[name] == nil else { return false }
        begun[name] = now
        return true
    }

    mutating func beginJob(_ name: String, now: MonotonicInstant) -> Bool {
        guard !jobs.contains(name), begin(name, now: now) else { return false }
        jobs.insert(name)
        return true
    }

    /// Restarts the retry delay, because a job's changes are proposed when it ends.
    mutating func endJob(_ name: String, now: MonotonicInstant) {
        jobs.remove(name)
        begun[name] = now
    }
}
