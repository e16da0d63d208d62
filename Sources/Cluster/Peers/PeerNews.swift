import EventLoop
import Raft

/// The last report of another member, with this member's clocks at its arrival.
struct ReceivedReport {
    let report: PeerReport
    let at: MonotonicInstant
    let wallClock: Int64

    /// Without a report for this long a member counts as offline.
    private static let offlineAfter: Duration = .seconds(2)

    func isRecent(now: MonotonicInstant) -> Bool { now - at < Self.offlineAfter }
}

/// What is known of how the other members are: by their own word, and on a replica by that of a voter. A pure value.
struct PeerNews {
    /// Of members that this one hears itself.
    private(set) var reports: [MemberID: ReceivedReport] = [:]
    private var sights: [MemberID: PeerSight] = [:]
    /// On a replica: of the others, as a voter has them.
    var accounts = AccountTable()

    mutating func heard(_ report: ReceivedReport, from member: MemberID) { reports[member] = report }

    mutating func heard(_ sight: PeerSight, from member: MemberID) { sights[member] = sight }

    /// Forgets everybody else.
    mutating func keep(_ known: Set<MemberID>) {
        reports = reports.filter { known.contains($0.key) }
        sights = sights.filter { known.contains($0.key) }
        accounts.keep(where: known.contains)
    }

    /// Whether this member itself has heard from that one lately.
    func hears(_ member: MemberID, now: MonotonicInstant) -> Bool { reports[member]?.isRecent(now: now) ?? false }

    /// The newest report of a member: its own, or the one that a voter passed on.
    func latest(of member: MemberID) -> ReceivedReport? {
        guard let relayed = accounts.told[member] else { return reports[member] }
        guard let own = reports[member] else { return relayed }
        return own.at >= relayed.at ? own : relayed
    }

    /// Nil for a member that counts as offline.
    func recent(of member: MemberID, now: MonotonicInstant) -> PeerReport? {
        latest(of: member).flatMap { $0.isRecent(now: now) ? $0.report : nil }
    }

    func sight(of member: MemberID) -> PeerSight? { sights[member] ?? accounts.sights[member] }

    /// For a replica that asks.
    func ownAccounts(now: MonotonicInstant) -> [PeerAccount] {
        reports.sorted { $0.key < $1.key }.map { member, received in
            PeerAccount(member: member, age: now - received.at, report: received.report, sight: sights[member])
        }
    }
}

extension PeerAccount {
    init(member: MemberID, age: Duration, report: PeerReport, sight: PeerSight?) {
        let milliseconds = UInt64(clamping: age.nanosecondsClamped / 1_000_000)
        self.init(member: member, ageMilliseconds: milliseconds, report: report, sight: sight)
    }
}
