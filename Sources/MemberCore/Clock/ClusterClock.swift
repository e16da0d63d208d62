import Instants
import Raft

/// The cluster's time, as one member carries it on its steady clock (docs/consensus.md §5).
///
/// Wall clocks only correct it, and only as far as more than half of all voters' agree: one of several is never more than
/// half. A value: both clocks and what others report come in, none is read. Times are Unix milliseconds. What is kept of
/// them is their offset from the steady clock, which stays while time passes.
struct ClusterClock: Sendable {
    /// Of an older report the steady clock is the better judge.
    static let reportAgeMax: Int64 = 1_000
    /// Who is heard seldom, or no more, goes on dating tokens for as long as it may accept any.
    static let issuerAgeMax: Int64 = 6_000
    /// Further off than this, time is not corrected but in doubt.
    static let farMilliseconds: Int64 = 5_000
    /// What clocks still say after this is taken; it outlasts a glitch.
    static let doubtMilliseconds: Int64 = 10_000
    /// So far apart the clocks of a cluster may be that starts without NTP.
    static let spanMilliseconds: Int64 = 60_000
    /// Correcting takes ten times as long as what is corrected, which hides leap seconds.
    static let slewDivisor: Int64 = 10
    /// Who starts waits so long for reports of voters that may be away.
    static let patienceMilliseconds: Int64 = 1_000
    /// A time that is told was so long on its way, and may have been corrected since.
    static let toldLagMilliseconds: Int64 = 300
    /// How far a time that is told may lie outside of what clocks allow: reports take time.
    static let toldToleranceMilliseconds: Int64 = 1_000
    /// 2026-01-01. A clock from before this program was made was never set: it counts neither as a clock nor as a voter.
    static let earliestMilliseconds: Int64 = 1_767_225_600_000
    private static let latestMilliseconds: Int64 = 253_402_300_799_999

    private struct Heard {
        let at: Int64
        let wall: Int64
        /// Nil when the sender does not know the time, or does not tell.
        let told: Int64?
    }

    private struct Doubt {
        let since: Int64
        let wanted: Int64
    }

    let member: MemberID
    private let startedAt: Int64
    /// Nil: unknown.
    private var offset: Int64?
    private var doubt: Doubt?
    private var slewedAt: Int64
    private var heard: [MemberID: Heard] = [:]
    /// The newest of each member, however old.
    private var told: [MemberID: Int64] = [:]
    private var isToldLater = false

    init(of member: MemberID, at instant: MonotonicInstant) {
        self.member = member
        startedAt = instant.milliseconds
        slewedAt = startedAt
    }

    var isKnown: Bool { offset != nil && doubt == nil }

    /// The offset from the steady clock, in milliseconds, also while the time is in doubt; nil when it was never known.
    var carriedOffset: Int64? { offset }

    /// The cluster's time, nil when this member does not know it.
    func now(at instant: MonotonicInstant) -> Int64? {
        doubt == nil ? offset.map { instant.milliseconds + $0 } : nil
    }

    /// The second up to which a revocation of all that was issued until now must reach: nobody can have dated anything later.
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

    /// A report has just come.
    ///
    /// - Parameters:
    ///   - wall: the sender's wall clock.
    ///   - time: the cluster's time, if the sender tells it.
    mutating func heard(wall: Int64, time: Int64?, from member: MemberID, at instant: MonotonicInstant) {
        let steady = instant.milliseconds
        let now = time.map { Self.clamped($0) - steady }
        if let now {
            // Time does not leap: this machine stood still and none of its clocks noticed, or more than half of them were set.
            // Unless it leaps to where this member is: then the report before was long on its way.
            let isCarried = isKnown && offset.map { now - $0 <= Self.toldToleranceMilliseconds } ?? false
            if let earlier = told[member], now - earlier > Self.farMilliseconds, !isCarried { isToldLater = true }
            told[member] = now
        }
        heard[member] = Heard(at: steady, wall: Self.clamped(wall) - steady, told: now)
    }

    /// Forgets all members but these.
    mutating func keep(where isKnown: (MemberID) -> Bool) {
        heard = heard.filter { isKnown($0.key) }
        told = told.filter { isKnown($0.key) }
    }

    /// To be called several times a second.
    ///
    /// - Parameters:
    ///   - wall: this machine's wall clock.
    ///   - voters: all of them, within reach or not.
    /// - Returns: true when others' time leapt ahead, so that this machine may have stood still.
    mutating func tick(wall: Int64, voters: [MemberID], at instant: MonotonicInstant) -> Bool {
        let steady = instant.milliseconds
        let bounds = Bounds(
            clocks: clocks(wall: wall, voters, steady), voters: voters.count,
            earliest: Self.earliestMilliseconds - steady)
        let leapt = isToldLater
        isToldLater = false
        if leapt { (offset, doubt) = (nil, nil) }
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

    /// Of the times told the latest, since who stood still is behind; else the middle of what clocks allow.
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
            // What is too little for a millisecond adds up.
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

    /// A peer may write anything.
    private static func clamped(_ time: Int64) -> Int64 { min(max(time, 0), latestMilliseconds) }

    /// More than half of all voters' clocks are not before its lower bound, and more than half not after its upper one.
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
