/// What a client has learned from earlier calls: which members work, and the log index of its last change.
struct ClusterKnowledge: Sendable {
    /// After a failover, one call tries a more preferred member again at this interval.
    static let retryInterval: Duration = .seconds(30)

    /// The largest staleness bound. By then, a member that lacks a change rejects requests anyway. Forgetting the index
    /// lets the client recover when the cluster is restored from a backup with a shorter log.
    static let indexLifetime: Duration = .seconds(600)

    /// The order in which one call tries the members. A position is an index into the client's list of members.
    struct Order {
        let positions: [Int]
        /// True if the first member is demoted, and is tried first only to find out whether it works again.
        let startsWithTrial: Bool
    }

    /// Tracks which members are demoted because they failed. Verifications have a separate preference, because a
    /// verifier serves no other requests.
    struct Preference: Sendable {
        /// When each demoted member is due for another attempt.
        private var retryTimes: [Int: Duration] = [:]
        /// The start of each member's latest attempt that has ended. The result of an earlier one is out of date.
        private var attemptTimes: [Int: Duration] = [:]

        func isDemoted(_ position: Int) -> Bool { retryTimes[position] != nil }

        /// Returns the working members in order of preference, and then the others, starting with the oldest failure.
        ///
        /// A demoted member that is due comes first for one call, which is a trial. Its retry time is postponed, so
        /// that concurrent calls do not try it too.
        mutating func order(of positions: [Int], now: Duration) -> Order {
            // A working member has no retry time, so zero sorts it before every demoted member.
            let sorted: [Int] = positions.sorted { (retryTimes[$0] ?? .zero, $0) < (retryTimes[$1] ?? .zero, $1) }
            guard let trial: Int = memberForTrial(in: sorted, now: now) else {
                return Order(positions: sorted, startsWithTrial: false)
            }
            retryTimes[trial] = now + ClusterKnowledge.retryInterval
            return Order(positions: [trial] + sorted.filter { $0 != trial }, startsWithTrial: true)
        }

        /// Returns a member that is due for another attempt, and that the configuration prefers to the best working one.
        private func memberForTrial(in sorted: [Int], now: Duration) -> Int? {
            guard let best: Int = sorted.first, !isDemoted(best) else { return nil }
            return sorted.first { position in position < best && isDue(position, now: now) }
        }

        private func isDue(_ position: Int, now: Duration) -> Bool {
            guard let retryTime: Duration = retryTimes[position] else { return true }
            return retryTime <= now
        }

        /// Records the result of an attempt, and returns true if that demotes or restores the member.
        mutating func note(_ position: Int, works: Bool, startedAt start: Duration, now: Duration) -> Bool {
            if let latestStart: Duration = attemptTimes[position], start < latestStart { return false }
            attemptTimes[position] = start
            let wasDemoted: Bool = isDemoted(position)
            retryTimes[position] = works ? nil : now + ClusterKnowledge.retryInterval
            return isDemoted(position) != wasDemoted
        }
    }

    private struct Change {
        let index: UInt64
        let time: Duration
    }

    var verification = Preference()
    var management = Preference()
    /// The number of calls that have ended and may have changed the cluster.
    var changeCount: UInt64 = 0
    private var lastChange: Change?

    subscript(kind: MemberRequest.Kind) -> Preference {
        get { kind == .verification ? verification : management }
        set { if kind == .verification { verification = newValue } else { management = newValue } }
    }

    /// The log index that a member must have applied to see this client's last change.
    func minimumIndex(now: Duration) -> UInt64? {
        guard let lastChange, now - lastChange.time < Self.indexLifetime else { return nil }
        return lastChange.index
    }

    /// Keeps the higher index, because concurrent changes can end in any order.
    mutating func noteChange(at index: UInt64, now: Duration) {
        if let minimum: UInt64 = minimumIndex(now: now), index < minimum { return }
        lastChange = Change(index: index, time: now)
    }
}
