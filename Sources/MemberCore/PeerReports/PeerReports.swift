import HashTreeCollections
import Instants
import Notation
import Raft
import TrustStore

/// Sends this member's status reports and stores those of its peers.
///
/// A replica is connected only to the voters. When it needs the reports of other replicas, it asks a voter to relay them.
struct PeerReports {
    /// A replica repeats its relay request at this interval while a caller waits.
    static let relayInterval: Duration = .milliseconds(100)
    /// Relayed reports are reused for this long, because one console page makes several requests at once.
    static let relayLifetime: Duration = .milliseconds(200)
    static let relayTimeout: Duration = .milliseconds(500)
    /// Further callers continue immediately with the reports that are already known.
    static let relayWaitsMax = 16_384

    private(set) var table = ReportTable()
    private var schedule = ReportSchedule()
    /// This member's counts of accepted and rejected tokens, which it sends with its connectivity.
    private var judged = JudgedTotals.zero
    /// When a voter last relayed reports to this member.
    private var relayedAt: MonotonicInstant?
    private var relayRequests = Throttle(relayInterval)
    private var relayWaits = WaitList<Void>(limit: relayWaitsMax)
    private var random: SplitMix64

    init(seed: UInt64) { random = SplitMix64(seed: seed) }

    // MARK: - Sending

    /// Sends this member's connectivity if that is due, and returns the peers that are due for a report.
    mutating func takeDuePeers(_ context: MemberContext, _ effects: inout Effects) -> [MemberID] {
        if schedule.isConnectivityDue(now: context.now) {
            let connectivity = ownConnectivity(context)
            for peer in context.otherVoters {
                effects.send(.connectivity(connectivity), to: peer)
            }
        }
        return schedule.takeDuePeers(context)
    }

    func ownConnectivity(_ context: MemberContext) -> PeerConnectivity {
        PeerConnectivity(hears: table.linkedMembers(context), judged: judged)
    }

    /// Returns the replicas that should receive a report together with these Raft messages. A write costs more than its
    /// contents, and a leader responds to each replica's freshness requests about as often as it reports.
    mutating func takePeers(toAccompany messages: [Message], _ context: MemberContext) -> [MemberID] {
        guard context.raft.isLeader else { return [] }
        return messages.compactMap { message in
            guard case .readIndexReply = message.body, !context.isVoter(message.to) else { return nil }
            return schedule.piggybacks(onResponseTo: message.to, now: context.now) ? message.to : nil
        }
    }

    /// Call this before a freshness request. If both have the same interval, a replica's report leaves with the request.
    mutating func willRequestFreshness(every period: Duration, _ context: MemberContext) {
        if context.isReplica, period == ReportSchedule.replicaPeriod { schedule.piggybackOnRequest() }
    }

    mutating func update(_ judged: JudgedTotals) { self.judged = judged }

    // MARK: - Receiving

    /// Stores a report, and returns true if the peer was unreachable before.
    mutating func received(_ report: ReceivedReport, from peer: MemberID) -> Bool {
        let wasReachable = table.isReachable(peer, now: report.at)
        table.record(report, from: peer)
        return !wasReachable
    }

    /// Call this for each report that arrives on a direct link.
    mutating func noteLink(from peer: MemberID, now: MonotonicInstant) { table.recordLink(from: peer, at: now) }

    mutating func received(_ connectivity: PeerConnectivity, from peer: MemberID, now: MonotonicInstant) {
        table.record(connectivity, from: peer, at: now)
    }

    /// Forgets all other peers.
    mutating func retain(_ peers: Set<MemberID>) { table.retain(peers) }

    // MARK: - Relayed reports

    /// Makes a call wait for relayed reports. Returns false if it does not need to wait.
    mutating func waitForRelay(_ call: CallID, _ context: MemberContext) -> Bool {
        guard context.isReplica || lacksReportsOfLeader(context), context.lifecycle.isRunning else { return false }
        if let relayedAt, context.now - relayedAt < Self.relayLifetime { return false }
        return relayWaits.add(call, (), deadline: context.now + Self.relayTimeout)
    }

    /// Whether this follower cannot reach a member that its leader reaches.
    private func lacksReportsOfLeader(_ context: MemberContext) -> Bool {
        guard let leader: MemberID = context.raft.leader, table.isReachable(leader, now: context.now) else {
            return false
        }
        let heard: [MemberID] = table.connectivity(of: leader)?.hears ?? []
        return heard.contains { $0 != context.id && !table.isReachable($0, now: context.now) }
    }

    /// Asks one voter for its reports if they are needed. The leader is preferred, because its reports are the newest.
    ///
    /// - Parameter forPropagation: True while a caller waits for `wait=everywhere`.
    /// - Returns: The calls that wait no longer, because they have timed out or no voter is connected.
    mutating func requestRelay(forPropagation: Bool, _ context: MemberContext, _ effects: inout Effects) -> [CallID] {
        let expired = relayWaits.removeExpired(at: context.now).map(\.call)
        let needsReports = !relayWaits.isEmpty || (context.isReplica && forPropagation)
        guard needsReports, relayRequests.admits(context.now) else { return expired }
        var candidates = context.otherVoters.shuffled(using: &random)
        if let leader = context.raft.leader { candidates.insert(leader, at: 0) }
        guard let voter = candidates.first(where: { context.canSend(to: $0) }) else {
            return expired + endRelayWaits()
        }
        effects.send(.relayAsked, to: voter)
        return expired
    }

    /// Stores the reports that a voter relayed, and returns the calls that waited for them.
    mutating func received(_ reports: [RelayedReport], _ context: MemberContext) -> [CallID] {
        for report in reports where report.member != context.id && context.state.members.keys.contains(report.member) {
            table.recordLinks(in: report, now: context.now)
            // A voter decides who is online from direct reports only.
            if context.isReplica { table.record(report, at: context.clocks) }
        }
        relayedAt = context.now
        return endRelayWaits()
    }

    mutating func endRelayWaits() -> [CallID] { relayWaits.removeAll().map(\.call) }
}
