import EventLoop
import HashTreeCollections
import Raft
import TrustStore

/// What one member told the others of itself, and when.
struct ReportTimes {
    /// Others hear often from each other when both vote, and seldom when one of them is a replica, since there may be hundreds.
    enum Distance: CaseIterable { case near, far }

    private struct Last {
        var at: MonotonicInstant?
        var index = LogIndex.zero
    }

    private var last: [Distance: Last] = [:]
    /// Replicas that got a report with an answer since those far away were last told, and when.
    private var answered: [MemberID: MonotonicInstant] = [:]
    /// Of what this member sees.
    var sights = Throttle(Node.distantReportPeriod)

    /// Whether a report goes with an answer that is written to a replica anyway.
    mutating func accompaniesAnswer(to replica: MemberID, now: MonotonicInstant) -> Bool {
        if let at = answered[replica], now - at < Node.reportPeriod { return false }
        answered[replica] = now
        return true
    }

    /// What a replica has to tell goes with its question, so that the leader reads once.
    mutating func accompanyQuestion() {
        last[.far] = nil
        sights.reset()
    }

    /// Those who need a write of their own in this period.
    mutating func takeUnanswered(of members: [MemberID]) -> [MemberID] {
        defer { answered.removeAll(keepingCapacity: true) }
        return members.filter { answered[$0] == nil }
    }

    mutating func isDue(
        _ distance: Distance, applied: LogIndex, period: Duration, afterApplying: Duration, now: MonotonicInstant
    ) -> Bool {
        let earlier = last[distance] ?? Last()
        if let at = earlier.at, now - at < (earlier.index < applied ? afterApplying : period) { return false }
        last[distance] = Last(at: now, index: applied)
        return true
    }
}

extension Node {
    static let reportPeriod: Duration = .milliseconds(200)
    /// Sooner when something was applied, for those who wait until it is applied everywhere.
    static let reportPeriodAfterApply: Duration = .milliseconds(20)
    /// The same between a voter and a replica. A replica's question about freshness goes with it. A little less than four turns
    /// of a replica's loop, since a timer may fire early.
    static let distantReportPeriod: Duration = .milliseconds(750)
    static let distantReportPeriodAfterApply: Duration = .milliseconds(300)

    func reportToPeers(now: MonotonicInstant) {
        tellSight(now: now)
        if isDue(.near, period: Self.reportPeriod, afterApplying: Self.reportPeriodAfterApply, now: now) {
            report(to: nearMembers, now: now)
        }
        // What a voter has applied is no news for a replica.
        let afterApplying = isReplica ? Self.distantReportPeriodAfterApply : Self.distantReportPeriod
        if isSparse, isDue(.far, period: Self.distantReportPeriod, afterApplying: afterApplying, now: now) {
            let near = nearMembers
            report(to: reportTimes.takeUnanswered(of: connections.members).filter { !near.contains($0) }, now: now)
        }
    }

    func ownSight(now: MonotonicInstant) -> PeerSight {
        PeerSight(hears: membersHeard(now: now).sorted(), judged: judged.totals)
    }

    /// As often as replicas report. A replica tells voters, and asks one of them about the others.
    private func tellSight(now: MonotonicInstant) {
        guard reportTimes.sights.admits(now) else { return }
        let sight = ownSight(now: now)
        for peer in isSparse ? otherVoters : Array(connections.links.keys) { send(.sight(sight), to: peer) }
    }

    /// A write costs more than what is in it, and a leader answers each replica about as often as it reports.
    func report(along messages: [Message]) {
        guard !messages.isEmpty, core.isLeader, isSparse else { return }
        let now = MonotonicInstant.now()
        let answered = messages.filter { message in
            guard case .readIndexReply = message.body, !votes(message.to) else { return false }
            return reportTimes.accompaniesAnswer(to: message.to, now: now)
        }
        report(to: answered.map(\.to), now: now)
    }

    private func isDue(
        _ distance: ReportTimes.Distance, period: Duration, afterApplying: Duration, now: MonotonicInstant
    ) -> Bool {
        reportTimes.isDue(distance, applied: appliedIndex, period: period, afterApplying: afterApplying, now: now)
    }

    private var nearMembers: [MemberID] { !isSparse ? connections.members : isReplica ? [] : otherVoters }

    func report(to member: MemberID, now: MonotonicInstant) { report(to: [member], now: now) }

    func report(to members: [MemberID], now: MonotonicInstant) {
        guard run == .running, !members.isEmpty else { return }
        var report = ownReport(now: now)
        let time = timekeeper.now(at: now)
        for member in members {
            report.clusterTimeMilliseconds = news.reports[member].flatMap {
                PeerReport.canTellTime(to: $0.report.version) ? time : nil
            }
            send(.status(report), to: member)
        }
    }

    private func ownReport(now: MonotonicInstant) -> PeerReport {
        PeerReport(
            appliedIndex: appliedIndex, commitIndex: core.commitIndex, term: core.term,
            isLeader: core.role == .leader, ageMilliseconds: ownAgeMilliseconds,
            wallClockMilliseconds: WallClock.nowMilliseconds(), version: CredenceVersion.text,
            featureLevel: UInt32(clamping: announcedFeatureLevel), lineageCounter: lineage.own.counter,
            digest: quarantine == nil ? AppliedDigest(applied) : nil)
    }

    var ownAgeMilliseconds: UInt64? {
        box.view.freshness(now: .now()).ageMilliseconds.map { UInt64(clamping: $0) }
    }
}

extension Member {
    /// Who serves requests here says how many tokens were judged, whenever the other members are told.
    package func tellsJudged(_ totals: @escaping @Sendable () -> JudgedTotals) { node.judged.set(totals) }
}
