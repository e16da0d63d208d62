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
    static let reportAgeMaxMilliseconds: Int64 = 1_000
    /// A member that reports rarely, or has become unreachable, can issue tokens for as long as it can accept them.
    static let issuerAgeMaxMilliseconds: Int64 = 6_000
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
    static let reportLagMilliseconds: Int64 = 300
    /// How far a reported time may be outside the range of the voters' clocks, to allow for transit delay.
    static let reportToleranceMilliseconds: Int64 = 1_000
    /// 2026-01-01. A clock that shows a date before this software existed was never set. It is ignored, and its voter
    /// does not count toward the majority.
    static let earliestMilliseconds: Int64 = 1_767_225_600_000
    /// The end of the year 9999.
    private static let latestMilliseconds: Int64 = 253_402_300_799_999

    /// The clocks in one peer's report, as offsets from this member's monotonic clock.
    private struct Report {
        /// The monotonic clock when the report arrived.
        let receivedAt: Int64
        let wallOffset: Int64
        /// The sender's cluster time, or nil if the sender does not know or report it.
        let clusterOffset: Int64?
    }

    /// A large correction that the voters' clocks call for, and that is not accepted yet.
    private struct Doubt {
        let since: Int64
        let targetOffset: Int64
    }

    let member: MemberID
    private let startedAt: Int64
    /// Nil while the time is unknown.
    private var offset: Int64?
    private var doubt: Doubt?
    private var slewedAt: Int64
    private var reports: [MemberID: Report] = [:]
    /// The last cluster time that each member reported, regardless of its age.
    private var lastClusterOffsets: [MemberID: Int64] = [:]
    /// True if a peer's cluster time has jumped ahead since the last tick.
    private var hasPeerJumped = false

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
        guard doubt == nil, let offset else { return nil }
        return instant.milliseconds + offset
    }

    /// Returns how many milliseconds a wall clock is ahead of the cluster's time, or nil if that time is unknown.
    func error(ofWall wall: Int64, at instant: MonotonicInstant) -> Int64? {
        now(at: instant).map { wall.subtractingSaturating($0) }
    }

    /// Returns the latest second that any member can have used as an issue time. A revocation of all tokens issued so
    /// far must cover this second.
    func latestIssueSeconds(at instant: MonotonicInstant) -> Int64? {
        guard let now = now(at: instant) else { return nil }
        var latest = now
        for report in recentReports(at: instant.milliseconds, within: Self.issuerAgeMaxMilliseconds) {
            guard let clusterOffset = report.clusterOffset else { continue }
            let peerTime = instant.milliseconds + clusterOffset
            if peerTime <= now + Self.spanMilliseconds { latest = max(latest, peerTime) }
        }
        return (latest + Self.reportLagMilliseconds) / 1_000
    }

    /// Records a report that has just arrived.
    ///
    /// - Parameters:
    ///   - wall: The sender's wall clock.
    ///   - time: The cluster's time, if the sender reports it.
    mutating func heard(wall: Int64, time: Int64?, from member: MemberID, at instant: MonotonicInstant) {
        let monotonic = instant.milliseconds
        let clusterOffset = time.map { Self.clamped($0) - monotonic }
        if let clusterOffset {
            if isJump(to: clusterOffset, by: member) { hasPeerJumped = true }
            lastClusterOffsets[member] = clusterOffset
        }
        reports[member] = Report(
            receivedAt: monotonic, wallOffset: Self.clamped(wall) - monotonic, clusterOffset: clusterOffset)
    }

    /// Returns true if a peer's cluster time is far ahead of its previous report.
    ///
    /// The cluster's time does not normally jump. Either this machine was paused and none of its clocks noticed, or a
    /// majority of the clocks were set.
    private func isJump(to clusterOffset: Int64, by peer: MemberID) -> Bool {
        guard let previous = lastClusterOffsets[peer], clusterOffset - previous > Self.farMilliseconds else {
            return false
        }
        guard isKnown, let offset else { return true }
        // A peer that only catches up with this member's own time has not jumped. Its previous report was delayed.
        return clusterOffset - offset > Self.reportToleranceMilliseconds
    }

    /// Forgets the members for which `isKnown` returns false.
    mutating func keep(where isKnown: (MemberID) -> Bool) {
        reports = reports.filter { isKnown($0.key) }
        lastClusterOffsets = lastClusterOffsets.filter { isKnown($0.key) }
    }

    /// Call this several times per second.
    ///
    /// - Parameters:
    ///   - wall: This machine's wall clock.
    ///   - voters: All voters, including unreachable ones.
    /// - Returns: True if other members' time jumped ahead, so that this machine may have been paused.
    mutating func tick(wall: Int64, voters: [MemberID], at instant: MonotonicInstant) -> Bool {
        let monotonic = instant.milliseconds
        let bounds = Bounds(
            clocks: wallOffsets(of: voters, ownWall: wall, at: monotonic), voters: voters.count,
            earliest: Self.earliestMilliseconds - monotonic)
        let mayHavePaused = hasPeerJumped
        hasPeerJumped = false
        if mayHavePaused {
            offset = nil
            doubt = nil
        }
        if let offset {
            if let range = bounds.range { correct(offset, toward: range, at: monotonic) }
        } else {
            offset = initialOffset(bounds, at: monotonic)
            slewedAt = monotonic
        }
        return mayHavePaused
    }

    private func recentReports(at monotonic: Int64, within ageMax: Int64) -> [Report] {
        reports.values.filter { monotonic - $0.receivedAt <= ageMax }
    }

    /// Returns the wall clocks of the voters. It omits the voters that have not reported recently.
    private func wallOffsets(of voters: [MemberID], ownWall: Int64, at monotonic: Int64) -> [Int64] {
        voters.compactMap { voter in
            if voter == member { return Self.clamped(ownWall) - monotonic }
            guard let report = reports[voter], monotonic - report.receivedAt <= Self.reportAgeMaxMilliseconds else {
                return nil
            }
            return report.wallOffset
        }
    }

    /// Uses the latest plausible reported time, because a member that was paused is behind. Without such a report, it
    /// uses the middle of the range of the voters' clocks. Returns nil if the time cannot be determined yet.
    private func initialOffset(_ bounds: Bounds, at monotonic: Int64) -> Int64? {
        let reported = recentReports(at: monotonic, within: Self.reportAgeMaxMilliseconds).compactMap(\.clusterOffset)
        if let latest = reported.filter(bounds.isPlausible).max() { return latest }

        guard let range = bounds.range else { return nil }
        let skew = range.upperBound - range.lowerBound
        let isWaitingForVoter = bounds.isVoterMissing && monotonic - startedAt < Self.patienceMilliseconds
        guard skew <= Self.spanMilliseconds, !isWaitingForVoter else { return nil }
        return range.lowerBound + skew / 2
    }

    /// Moves the time toward the nearest point in the range of the voters' clocks.
    private mutating func correct(_ offset: Int64, toward range: ClosedRange<Int64>, at monotonic: Int64) {
        let target = min(max(offset, range.lowerBound), range.upperBound)
        let error = target - offset
        if error.magnitude <= Self.farMilliseconds {
            slew(offset, by: error, at: monotonic)
        } else {
            considerJump(to: target, at: monotonic)
        }
    }

    /// Corrects as much of a small error as the elapsed time allows.
    private mutating func slew(_ offset: Int64, by error: Int64, at monotonic: Int64) {
        let stepMax = max(0, monotonic - slewedAt) / Self.slewDivisor
        // Let elapsed time accumulate until it allows a step of at least one millisecond.
        if stepMax > 0 || monotonic < slewedAt { slewedAt = monotonic }
        self.offset = offset + max(-stepMax, min(stepMax, error))
        doubt = nil
    }

    /// Keeps the time in doubt until the clocks have agreed on about the same target for `doubtMilliseconds`.
    private mutating func considerJump(to target: Int64, at monotonic: Int64) {
        slewedAt = monotonic
        guard let doubt, (target - doubt.targetOffset).magnitude <= Self.farMilliseconds else {
            self.doubt = Doubt(since: monotonic, targetOffset: target)
            return
        }
        guard monotonic - doubt.since >= Self.doubtMilliseconds else { return }
        offset = target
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
            let missingCount = voters - clocks.count
            let usable = clocks.filter { $0 >= earliest }.sorted()
            // A voter that has not reported counts toward the total. A voter whose clock was never set does not.
            let majority = (usable.count + missingCount) / 2 + 1
            isVoterMissing = missingCount > 0
            if usable.count >= majority {
                range = usable[usable.count - majority]...usable[majority - 1]
            } else {
                range = nil
            }
        }

        /// Returns false if the voters' clocks contradict a reported cluster time.
        func isPlausible(_ clusterOffset: Int64) -> Bool {
            guard let range else { return true }
            let tolerance = ClusterClock.reportToleranceMilliseconds
            return range.lowerBound - tolerance <= clusterOffset && clusterOffset <= range.upperBound + tolerance
        }
    }
}

extension MonotonicInstant {
    fileprivate var milliseconds: Int64 { Int64(clamping: nanoseconds / 1_000_000) }
}
