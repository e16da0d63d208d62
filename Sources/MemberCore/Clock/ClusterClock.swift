import Instants
import Raft

/// The cluster's time, as one member keeps it on its monotonic clock (docs/consensus.md §5).
///
/// Wall clocks only correct it, and only as far as a majority of all voters' clocks agree. One clock among several is
/// never a majority.
///
/// This is a pure value: the caller supplies both clocks and the peers' reports. Times are Unix milliseconds. They are
/// stored as offsets from the monotonic clock, which stay constant as time passes.
struct ClusterClock: Sendable {
    /// Older reports are ignored, because the monotonic clock is more reliable than they are.
    static let reportAgeMax: Int64 = 1_000
    /// A member that reports rarely, or has become unreachable, can issue tokens for as long as it can accept them.
    static let issuerAgeMax: Int64 = 6_000
    /// A larger error is not corrected by slewing. It puts the time in doubt.
    static let farMilliseconds: Int64 = 5_000
    /// A large correction is accepted once the clocks have agreed on it for this long, which outlasts a glitch.
    static let doubtMilliseconds: Int64 = 10_000
    /// The maximum clock skew with which a cluster can start without NTP.
    static let spanMilliseconds: Int64 = 60_000
    /// A correction takes ten times as long as the error that it corrects, which smooths out leap seconds.
    static let slewDivisor: Int64 = 10
    /// How long a starting member waits for reports from voters that may be offline.
    static let patienceMilliseconds: Int64 = 1_000
    /// The allowance for a reported time's transit delay and for corrections since it was sent.
    static let toldLagMilliseconds: Int64 = 300
    /// How far a reported time may be outside the range of the voters' clocks, to allow for transit delay.
    static let toldToleranceMilliseconds: Int64 = 1_000
    /// 2026-01-01. A clock that shows a date before this software existed was never set. It is ignored, and its voter
    /// does not count toward the majority.
    static let earliestMilliseconds: Int64 = 1_767_225_600_000
    private static let latestMilliseconds: Int64 = 253_402_300_799_999

    private struct Heard {
        let at: Int64
        let wall: Int64
        /// The sender's cluster time, or nil if the sender does not know or report it.
        let told: Int64?
    }

    private struct Doubt {
        let since: Int64
        let wanted: Int64
    }

    let member: MemberID
    private let startedAt: Int64
    /// Nil while the time is unknown.
    private var offset: Int64?
    private var doubt: Doubt?
    private var slewedAt: Int64
    private var heard: [MemberID: Heard] = [:]
    /// The last cluster time that each member reported, regardless of its age.
    private var told: [MemberID: Int64] = [:]
    private var isToldLater = false

    init(of member: MemberID, at instant: MonotonicInstant) {
        self.member = member
        startedAt = instant.milliseconds
        slewedAt = startedAt
    }

    var isKnown: Bool { offset != nil && doubt == nil }

    /// The offset from the monotonic clock in milliseconds, even while the time is in doubt. Nil if the time is not
    /// set.
    var carriedOffset: Int64? { offset }

    /// The cluster's time, nil when this member does not know it.
    func now(at instant: MonotonicInstant) -> Int64? {
        doubt == nil ? offset.map { instant.milliseconds + $0 } : nil
    }

    /// Returns the latest second that any member can have used as an issue time. A revocation of all tokens issued so
    /// far must cover this second.
    func latestIssueSeconds(at instant: MonotonicInstant) -> Int64? {
        latest(at: instant).map { ($0 + Self.toldLagMilliseconds) / 1_000 }
    }

    private func latest(at instant: MonotonicInstant) -> Int64? {
        guard let now = now(at: instant) else { return nil }
        let limit = now + Self.spanMilliseconds
        return recent(instant.milliseconds, within: Self.issuerAgeMax).compactMap {
            $0.told.map { $0 + instant.milliseconds }
        }.filter { $0 <= limit }.reduce(now, max)
    }

    /// Records a report that has just arrived.
    ///
    /// - Parameters:
    ///   - wall: The sender's wall clock.
    ///   - time: The cluster's time, if the sender reports it.
    mutating func heard(wall: Int64, time: Int64?, from member: MemberID, at instant: MonotonicInstant) {
        let steady = instant.milliseconds
        let now = time.map { Self.clamped($0) - steady }
        if let now {
            // The cluster's time does not normally jump. Either this machine was paused and none of its clocks noticed,
            // or a majority of the clocks were set. The exception is a jump to this member's own time, which means that
            // the previous report was delayed.
            let isCarried = isKnown && offset.map { now - $0 <= Self.toldToleranceMilliseconds } ?? false
            if let earlier = told[member], now - earlier > Self.farMilliseconds, !isCarried { isToldLater = true }
            told[member] = now
        }
        heard[member] = Heard(at: steady, wall: Self.clamped(wall) - steady, told: now)
    }

    /// Forgets the members for which `isKnown` returns false.
    mutating func keep(where isKnown: (MemberID) -> Bool) {
        heard = heard.filter { isKnown($0.key) }
        told = told.filter { isKnown($0.key) }
    }

    /// Call this several times per second.
    ///
    /// - Parameters:
    ///   - wall: This machine's wall clock.
    ///   - voters: All voters, including unreachable ones.
    /// - Returns: True if other members' time jumped ahead, so that this machine may have been paused.
    mutating func tick(wall: Int64, voters: [MemberID], at instant: MonotonicInstant) -> Bool {
        let steady = instant.milliseconds
        let bounds = Bounds(
            clocks: clocks(wall: wall, voters, steady), voters: voters.count,
            earliest: Self.earliestMilliseconds - steady)
        let leapt = isToldLater
        isToldLater = false
        if leapt {
            offset = nil
            doubt = nil
        }
        guard let offset else {
            self.offset = begin(bounds, steady)
            slewedAt = steady
            return leapt
        }
        if let range = bounds.range { correct(offset, by: range, steady) }
        return leapt
    }

    private func recent(_ steady: Int64, within ageMax: Int64 = reportAgeMax) -> some Collection<Heard> {
        heard.values.filter { steady - $0.at <= ageMax }
    }

    private func clocks(wall: Int64, _ voters: [MemberID], _ steady: Int64) -> [Int64] {
        voters.compactMap { voter in
            if voter == member { return Self.clamped(wall) - steady }
            return heard[voter].flatMap { steady - $0.at <= Self.reportAgeMax ? $0.wall : nil }
        }
    }

    /// Returns the initial offset. It uses the latest plausible reported time, because a member that was paused is
    /// behind. Without such a report, it uses the middle of the range of the voters' clocks.
    private func begin(_ bounds: Bounds, _ steady: Int64) -> Int64? {
        let times = recent(steady).compactMap(\.told)
        let possible = times.filter { time in
            bounds.range.map {
                $0.lowerBound - Self.toldToleranceMilliseconds <= time
                    && time <= $0.upperBound + Self.toldToleranceMilliseconds
            } ?? true
        }
        if let latest = possible.max() { return latest }
        guard let range = bounds.range, range.upperBound - range.lowerBound <= Self.spanMilliseconds,
            !bounds.isVoterMissing || steady - startedAt >= Self.patienceMilliseconds
        else { return nil }
        return range.lowerBound + (range.upperBound - range.lowerBound) / 2
    }

    private mutating func correct(_ offset: Int64, by range: ClosedRange<Int64>, _ steady: Int64) {
        let wanted = min(max(offset, range.lowerBound), range.upperBound)
        let gap = wanted - offset
        if gap.magnitude <= Self.farMilliseconds {
            let step = max(0, steady - slewedAt) / Self.slewDivisor
            // Let elapsed time accumulate until it allows a step of at least one millisecond.
            if step > 0 || steady < slewedAt { slewedAt = steady }
            self.offset = offset + max(-step, min(step, gap))
            doubt = nil
            return
        }
        slewedAt = steady
        guard let doubt, (wanted - doubt.wanted).magnitude <= Self.farMilliseconds else {
            self.doubt = Doubt(since: steady, wanted: wanted)
            return
        }
        guard steady - doubt.since >= Self.doubtMilliseconds else { return }
        self.offset = wanted
        self.doubt = nil
    }

    /// A peer can report any value.
    private static func clamped(_ time: Int64) -> Int64 { min(max(time, 0), latestMilliseconds) }

    /// The range that the voters' clocks allow. A majority of all voters' clocks are at or after its lower bound, and a
    /// majority are at or before its upper bound.
    private struct Bounds {
        /// Nil when too few clocks are known.
        let range: ClosedRange<Int64>?
        let isVoterMissing: Bool

        init(clocks: [Int64], voters: Int, earliest: Int64) {
            let missing = voters - clocks.count
            let set = clocks.filter { $0 >= earliest }.sorted()
            let majority = (set.count + missing) / 2 + 1
            isVoterMissing = missing > 0
            range = set.count >= majority ? set[set.count - majority]...set[majority - 1] : nil
        }
    }
}

extension MonotonicInstant {
    fileprivate var milliseconds: Int64 { Int64(clamping: nanoseconds / 1_000_000) }
}
