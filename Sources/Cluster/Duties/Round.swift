import EventLoop
import Logging
import Raft
import TrustStore

/// The inputs and outputs of one pass over the leader's duties.
struct Round {
    let state: TrustState
    /// The collections that have changed since the previous round.
    let changed: Set<StateCollection>
    /// This member's identity.
    let identity: MemberIdentity
    let logger: Logger
    let now: MonotonicInstant
    /// The cluster's time, in Unix seconds.
    let time: Int64
    /// Whether expired records may be deleted. False while the log is timestamped in the future, because records then
    /// appear to expire too early.
    let mayForget: Bool
    /// The last applied index that each other member has reported.
    let applied: [MemberID: LogIndex]
    /// When each of those reports arrived.
    let heardAt: [MemberID: MonotonicInstant]
    /// The highest feature level that every member reports supporting.
    let commonFeatureLevel: Int64

    var proposals: ProposalTimes
    private(set) var changes: [any Change] = []
    private(set) var jobs: [DutyJob] = []

    init(
        state: TrustState, changed: Set<StateCollection>, identity: MemberIdentity, logger: Logger,
        now: MonotonicInstant, time: Int64,
        mayForget: Bool, applied: [MemberID: LogIndex], heardAt: [MemberID: MonotonicInstant],
        commonFeatureLevel: Int64, proposals: ProposalTimes
    ) {
        self.state = state
        self.changed = changed
        self.identity = identity
        self.logger = logger
        self.now = now
        self.time = time
        self.mayForget = mayForget
        self.applied = applied
        self.heardAt = heardAt
        self.commonFeatureLevel = commonFeatureLevel
        self.proposals = proposals
    }

    /// The time that the log uses. It is never earlier than the last applied timestamp, whatever this member's clock
    /// says.
    var logTime: Int64 { max(time, state.appliedAtMilliseconds / 1_000) }

    mutating func propose(_ change: any Change) { changes.append(change) }

    /// Proposes the change, unless an earlier proposal with the same name may still take effect.
    mutating func propose(_ change: any Change, once name: String) {
        if proposals.begin(name, now: now) { propose(change) }
    }

    /// Starts an asynchronous job. Returns false if a job with the same name is running, or its changes may still take
    /// effect.
    @discardableResult
    mutating func send(_ name: String, _ work: @escaping DutyJob.Work) -> Bool {
        guard proposals.beginJob(name, now: now) else { return false }
        jobs.append(DutyJob(name: name, work: work))
        return true
    }
}
