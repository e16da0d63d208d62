/// What a client has learned from earlier calls: which member works, and the log index of its last change.
struct ClusterKnowledge: Sendable {
    /// After a failover from a local first member, one call tries that member again at this interval.
    static let localRetryInterval: Duration = .seconds(30)

    /// The largest staleness bound. By then, a member that lacks a change rejects requests anyway. Forgetting the index
    /// lets the client recover when the cluster is restored from a backup with a shorter log.
    static let indexLifetime: Duration = .seconds(600)

    /// The member that responded last. Verifications have their own, because a verifier serves nothing else.
    struct Preference: Sendable {
        private var position = 0
        private var since: Duration = .zero

        /// The position of the member to try first.
        mutating func start(firstIsLocal: Bool, now: Duration) -> Int {
            guard firstIsLocal, now - since >= ClusterKnowledge.localRetryInterval else { return position }
            since = now
            return 0
        }

        mutating func noteResponse(from position: Int, now: Duration) {
            if position != self.position { (self.position, since) = (position, now) }
        }
    }

    var verification = Preference()
    var management = Preference()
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
