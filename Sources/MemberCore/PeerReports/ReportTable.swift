import HashTreeCollections
import Instants
import Raft
import TrustStore

/// A peer's status report, with this member's clocks at the time of its arrival.
struct ReceivedReport {
    /// A member counts as offline if it has sent no report for this long.
    fileprivate static let offlineAfter: Duration = .seconds(2)

    let report: PeerReport
    let at: MonotonicInstant
    let wallClock: Int64

    func isRecent(now: MonotonicInstant) -> Bool { now - at < Self.offlineAfter }
}

/// The latest report of each other member. `PeerReports` maintains the table, and other owners receive it as a value.
struct ReportTable {
    private struct Relayed {
        let report: ReceivedReport
        let connectivity: PeerConnectivity?
    }

    /// The reports that arrived from the members themselves, on a direct link or on a detour.
    private(set) var direct: [MemberID: ReceivedReport] = [:]
    /// When each peer's latest report arrived on a direct link.
    private(set) var linkedAt: [MemberID: MonotonicInstant] = [:]
    private var directConnectivity: [MemberID: PeerConnectivity] = [:]
    /// The reports that a voter relayed to this replica.
    private var relayed: [MemberID: Relayed] = [:]
    /// Each member's newest connectivity, direct or relayed. A voter keeps no other part of a relayed report.
    private var links: [MemberID: (connectivity: PeerConnectivity, at: MonotonicInstant)] = [:]

    mutating func record(_ report: ReceivedReport, from peer: MemberID) { direct[peer] = report }

    mutating func recordLink(from peer: MemberID, at now: MonotonicInstant) { linkedAt[peer] = now }

    mutating func record(_ connectivity: PeerConnectivity, from peer: MemberID, at now: MonotonicInstant) {
        directConnectivity[peer] = connectivity
        links[peer] = (connectivity, now)
    }

    /// Records a relayed report, unless a newer relayed report of the same member is known.
    mutating func record(_ report: RelayedReport, at clocks: ClockReading) {
        let age = Int64(clamping: report.ageMilliseconds)
        let at = clocks.monotonic - .milliseconds(age)
        if let previous = relayed[report.member], previous.report.at >= at { return }
        let received = ReceivedReport(report: report.report, at: at, wallClock: clocks.wallMilliseconds - age)
        relayed[report.member] = Relayed(report: received, connectivity: report.connectivity)
    }

    /// Records only which members the author of a relayed report can reach.
    mutating func recordLinks(in report: RelayedReport, now: MonotonicInstant) {
        guard let connectivity: PeerConnectivity = report.connectivity else { return }
        let at: MonotonicInstant = now - .milliseconds(Int64(clamping: report.ageMilliseconds))
        if let previous = links[report.member], previous.at >= at { return }
        links[report.member] = (connectivity, at)
    }

    /// Forgets all other peers.
    mutating func retain(_ peers: Set<MemberID>) {
        direct = direct.filter { peers.contains($0.key) }
        directConnectivity = directConnectivity.filter { peers.contains($0.key) }
        linkedAt = linkedAt.filter { peers.contains($0.key) }
        relayed = relayed.filter { peers.contains($0.key) }
        links = links.filter { peers.contains($0.key) }
    }

    /// Returns true if a report has recently arrived from the peer itself.
    func isReachable(_ peer: MemberID, now: MonotonicInstant) -> Bool { direct[peer]?.isRecent(now: now) ?? false }

    /// Returns the members from which a report has recently arrived, sorted by ID.
    func reachableMembers(_ context: MemberContext) -> [MemberID] {
        let reachable: [MemberID] = direct.compactMap { member, received in
            guard received.isRecent(now: context.now), context.state.members.keys.contains(member) else { return nil }
            return member
        }
        return reachable.sorted()
    }

    /// Returns true if a report of the peer has recently arrived on a direct link.
    func isLinked(_ peer: MemberID, now: MonotonicInstant) -> Bool {
        linkedAt[peer].map { now - $0 < ReceivedReport.offlineAfter } ?? false
    }

    /// Returns the reachable members that need no detour, sorted by ID.
    func linkedMembers(_ context: MemberContext) -> [MemberID] {
        reachableMembers(context).filter { isLinked($0, now: context.now) }
    }

    /// Returns the voter in between if the peer's reports arrive only on a detour. Votes take no detour, so such a peer
    /// and this member cannot elect each other.
    func detour(to peer: MemberID, _ context: MemberContext) -> MemberID? {
        guard isReachable(peer, now: context.now), !isLinked(peer, now: context.now) else { return nil }
        return context.routes[peer]
    }

    /// Returns the member's newest report, whether it is direct or relayed.
    func latest(of member: MemberID) -> ReceivedReport? {
        guard let relayed = relayed[member]?.report else { return direct[member] }
        guard let direct = direct[member] else { return relayed }
        return direct.at >= relayed.at ? direct : relayed
    }

    /// Returns the member's newest report, or nil if the member counts as offline.
    func recent(of member: MemberID, now: MonotonicInstant) -> PeerReport? {
        guard let received = latest(of: member), received.isRecent(now: now) else { return nil }
        return received.report
    }

    func connectivity(of member: MemberID) -> PeerConnectivity? {
        directConnectivity[member] ?? relayed[member]?.connectivity
    }

    /// Like `connectivity`, but returns nil instead of an outdated value.
    func currentConnectivity(of member: MemberID, now: MonotonicInstant) -> PeerConnectivity? {
        guard let latest = links[member], now - latest.at < ReceivedReport.offlineAfter else { return nil }
        return latest.connectivity
    }

    /// Returns the direct reports in the form in which they are relayed to a replica.
    func reportsToRelay(now: MonotonicInstant) -> [RelayedReport] {
        direct.sorted { $0.key < $1.key }.map { member, received in
            RelayedReport(
                member: member, age: now - received.at, report: received.report,
                connectivity: directConnectivity[member])
        }
    }

    /// Returns the applied index of each replica that currently accepts tokens, in no particular order.
    func appliedByFreshReplicas(_ context: MemberContext) -> [LogIndex] {
        let bound = UInt64(clamping: context.settings.maxStalenessMilliseconds)
        return context.state.members.keys.compactMap { member in
            guard !context.isVoter(member), let report = recent(of: member, now: context.now) else { return nil }
            guard let age = report.ageMilliseconds, age < bound else { return nil }
            return report.appliedIndex
        }
    }

    // MARK: - Feature levels

    /// Returns the highest feature level that every member has recently reported.
    func commonFeatureLevel(_ context: MemberContext) -> Int64 {
        context.state.members.keys.map { featureLevel(of: $0, context) }.min() ?? 0
    }

    /// Returns the error for a change that needs a higher feature level than the cluster has, and otherwise nil.
    func featureLevelError(for change: any Change, _ context: MemberContext) -> ProposeError? {
        guard !change.isKnown(at: context.servedFeatureLevel) else { return nil }
        let needed = change.featureLevel
        let behind = context.state.members.values.filter { featureLevel(of: $0.id, context) < needed }
        if behind.isEmpty { return .featureLevel(needed: needed, behind: ["the cluster is about to raise its level"]) }
        return .featureLevel(needed: needed, behind: behind.map(\.name).sorted())
    }

    /// An offline member has level zero.
    private func featureLevel(of member: MemberID, _ context: MemberContext) -> Int64 {
        if member == context.id { return context.announcedFeatureLevel }
        return Int64(recent(of: member, now: context.now)?.featureLevel ?? 0)
    }
}
