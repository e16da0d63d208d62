import EventLoop
import Logging
import Raft
import TrustStore

/// Something that the cluster needs and nobody asks for: whoever leads sees to it.
///
/// A duty is a value, asked a few times a second while this member leads. It looks at the state and the time, and says what to
/// propose. What it remembers is forgotten when this member leads no more.
protocol Duty {
    mutating func perform(_ round: inout Round)
}

/// What a leader sees when it looks after the cluster, and what comes of it.
struct Round {
    let state: TrustState
    /// What has changed in it since the round before.
    let changed: Set<StateCollection>
    /// Of this member.
    let identity: MemberIdentity
    let logger: Logger
    let now: MonotonicInstant
    /// The cluster's time, in Unix seconds.
    let time: Int64
    /// Whether what is over may be forgotten: not while the log is dated ahead, which says so too early.
    let mayForget: Bool
    /// The last entry that each other member has told to have applied.
    let applied: [MemberID: LogIndex]
    /// When each of them has told that.
    let heardAt: [MemberID: MonotonicInstant]
    /// The highest feature level that every member has told to know.
    let commonFeatureLevel: Int64

    var proposals: ProposalTimes
    private(set) var changes: [any Change] = []
    private(set) var errands: [Errand] = []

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

    /// The time by which the log judges: never before the newest stamp, whatever this member's clock says.
    var logTime: Int64 { max(time, state.appliedAtMilliseconds / 1_000) }

    mutating func propose(_ change: any Change) { changes.append(change) }

    /// Not while an earlier proposal by the same name may still take effect.
    mutating func propose(_ change: any Change, once name: String) {
        if proposals.begin(name, now: now) { propose(change) }
    }

    /// Not while an errand by the same name is under way, or what it brought may still take effect.
    @discardableResult
    mutating func send(_ name: String, _ work: @escaping Errand.Work) -> Bool {
        guard proposals.beginErrand(name, now: now) else { return false }
        errands.append(Errand(name: name, work: work))
        return true
    }
}

/// Work of a duty that would hold up the cluster loop, or waits for others.
struct Errand: Sendable {
    /// Called on the cluster loop, unless this member has stopped leading meanwhile. What it returns is proposed.
    typealias End = @Sendable (inout Duties, MonotonicInstant) -> [any Change]
    typealias Work = @Sendable (ErrandContext) async -> End

    let name: String
    let work: Work
}

/// When things were proposed, by a name for each.
struct ProposalTimes {
    /// A change that did not take effect is tried again after this.
    static let patience: Duration = .seconds(2)

    private var begun: [String: MonotonicInstant] = [:]
    private var errands: Set<String> = []

    mutating func begin(_ name: String, now: MonotonicInstant) -> Bool {
        begun = begun.filter { now - $0.value < Self.patience }
        guard begun[name] == nil else { return false }
        begun[name] = now
        return true
    }

    mutating func beginErrand(_ name: String, now: MonotonicInstant) -> Bool {
        guard !errands.contains(name), begin(name, now: now) else { return false }
        errands.insert(name)
        return true
    }

    /// What it brought is proposed now, and not when it was sent.
    mutating func endErrand(_ name: String, now: MonotonicInstant) {
        errands.remove(name)
        begun[name] = now
    }
}

/// What failed once would mostly fail again at once: another attempt, and another line in the log, come later.
struct HoldBack {
    static let period: Duration = .seconds(600)

    private var until: MonotonicInstant?

    mutating func begin(now: MonotonicInstant) { until = now + Self.period }

    func isOn(now: MonotonicInstant) -> Bool { until.map { now < $0 } ?? false }
}
