import HashTreeCollections
import Instants
import Raft
import TrustStore

/// What a voter learns from the other voters about the members that it cannot reach. A replica gets the same through
/// `PeerReports`.
struct RelayedProgress {
    /// No voter may have a report of a member, so the request for one is rarely repeated.
    private static let missingReportInterval: Duration = .seconds(10)

    /// The highest index that was relayed for each member.
    private var indexes: [MemberID: LogIndex] = [:]
    private var requests = Throttle(PeerReports.relayInterval)
    private var missingReportRequests = Throttle(missingReportInterval)

    func index(of member: MemberID) -> LogIndex { indexes[member] ?? .zero }

    mutating func received(_ relayed: [RelayedReport], _ context: MemberContext) {
        guard !context.isReplica else { return }
        for report in relayed where context.state.members.keys.contains(report.member) {
            indexes[report.member] = max(index(of: report.member), report.report.appliedIndex)
        }
    }

    /// Asks the other voters if a caller waits for an unreachable member, which may be up to date through a detour.
    mutating func request(
        for awaited: [MemberID], _ reports: ReportTable, _ context: MemberContext, _ effects: inout Effects
    ) {
        guard !context.isReplica, context.lifecycle.isRunning else { return }
        let needsRelay: Bool = awaited.contains { member in
            member != context.id && context.state.members.keys.contains(member)
                && !reports.isReachable(member, now: context.now)
        }
        guard needsRelay, requests.admits(context.now) else { return }
        for voter in context.otherVoters where context.canSend(to: voter) {
            effects.send(.relayAsked, to: voter)
        }
    }

    /// After a restart, this voter has no report of a stale member, and so does not know which settings that member has.
    /// The leader may still have one.
    mutating func requestMissingReports(
        of stale: [MemberID], from leader: MemberID, _ reports: ReportTable, _ context: MemberContext,
        _ effects: inout Effects
    ) {
        let lacksReport: Bool = stale.contains { member in
            context.state.members.keys.contains(member) && reports.latest(of: member) == nil && indexes[member] == nil
        }
        guard lacksReport, !context.isReplica, missingReportRequests.admits(context.now) else { return }
        effects.send(.relayAsked, to: leader)
    }

    /// Forgets all other peers.
    mutating func retain(_ peers: Set<MemberID>) { indexes = indexes.filter { peers.contains($0.key) } }
}
