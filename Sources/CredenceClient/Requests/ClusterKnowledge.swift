/// What a client has learned from earlier calls: which members work, and the log index of its last change.
struct ClusterKnowledge: Sendable {
    /// After a failover, one call tries a more preferred member again at this interval.
    static let retryInterval: Duration = .seconds(30)

    /// The largest staleness bound. By then, a member that lacks a change rejects requests anyway. Forgetting the index
    /// lets the client recover when the cluster is restored from a backup with a shorter log.
    static let indexLifetime: Duration = .seconds(600)

    /// Which members are demoted. Verifications have their own, because a verifier serves nothing else.
    struct Preference: Sendable {
        /// When each demoted member is due for another attempt.
        private var retryTimes: [Int: Duration] = [:]
        /// The start of each member's latest attempt that has ended. The result of an earlier one is out of date.
        private var attemptTimes: [Int: Duration] = [:]

        func isDemoted(_ position: Int) -> Bool { retryTimes[position] != nil }

        /// Returns the working members in order of preference, and then the others, starting with the oldest failure.
        ///
        /// A demoted member that is due comes first for one call, which is a trial.
        mutating func order(of positions: [Int], now: Duration) -> (positions: [Int], startsWithTrial: Bool) {
            let order: [Int] = positions.sorted { (retryTimes[$0] ?? .zero, $0) < (retryTimes[$1] ?? .zero, $1) }
            guard let best = order.first, !isDemoted(best),
                let due = order.first(where: { $0 < best && retryTimes[$0] ?? now <= now })
            else { return (order, false) }
            retryTimes[due] = now + ClusterKnowledge.retryInterval
            return ([due] + order.filter { $0 != due }, true)
        }

        /// Records the result of an attempt, and returns true if that demotes or restores the member.
        mutating func note(_ position: Int, works: Bool, startedAt start: Duration, now: Duration) -> Bool {
            guard start >= attemptTimes[position] ?? start else { return false }
            attemptTimes[position] = start
            let wasDemoted: Bool = isDemoted(position)
            retryTimes[position] = works ? nil : now + ClusterKnowledge.retryInterval
            return wasDemoted == works
        }
    }

    var verification = Preference()
    var management = Preference()
    /// The number of calls that have ended and may have changed the cluster.
    var changeCount: UInt64 = 0
    private var lastChange: (index: UInt64, time: Duration)?

    subscript(kind: MemberRequest.Kind) -> Preference {
        get { kind == .verification ? verification : management }
        set { if kind == .verification { verification = newValue } else { management = newValue } }
    }

    func minimumIndex(now: Duration) -> UInt64? {
        lastChange.flatMap { now - $0.time < Self.indexLifetime ? $0.index : nil }
    }

    mutating func noteChange(at index: UInt64, now: Duration) {
        if index >= minimumIndex(now: now) ?? 0 { lastChange = (index, now) }
    }
}
