import Instants
import Raft
import TrustStore

extension Leadership {
    /// Returns an explanation if the other voters would have no quorum while this member is stopped.
    ///
    /// - Parameters:
    ///   - since: Earlier reports do not count, because their senders may have stopped in the meantime.
    ///   - probe: An entry that tests the disks. A stalled disk goes unnoticed while nothing is written.
    static func obstacleToStopping(
        reportsSince since: MonotonicInstant, probe: LogIndex, _ reports: ReportTable, _ context: MemberContext
    ) -> String? {
        guard context.isVoter(context.id) else { return nil }
        let voters: [MemberID] = context.raft.configuration.voters
        let unavailable: [MemberID] = voters.filter { voter in
            guard voter != context.id else { return false }
            guard let received: ReceivedReport = reports.latest(of: voter), received.at >= since else { return true }
            return received.report.trouble?.supportsQuorum == false || received.report.appliedIndex < probe
        }
        let remaining: Int = voters.count - 1 - unavailable.count
        let name: String = context.name(of: context.id)
        let isProbeUncommitted: Bool = unavailable.count == voters.count - 1 && context.appliedIndex < probe
        guard !isProbeUncommitted else {
            return "\(name) cannot tell whether the other voters have a quorum, because a test write did not commit; "
                + "run `credence doctor` to find stalled disks, or stop the process with SIGTERM"
        }
        if remaining <= voters.count / 2 {
            return
                "stopping \(name) would leave \(remaining) of \(voters.count) voters available, which is not a quorum; "
                + "\(remedy(for: unavailable, reports, context)), or stop the process with SIGTERM"
        }
        let available: [MemberID] = context.otherVoters.filter { !unavailable.contains($0) }
        guard canElectLeader(among: available, reports, context) else {
            return
                "stopping \(name) would leave no quorum, because \(context.names(of: available)) do not all reach each other; "
                + "run `credence doctor` and repair their links first, or stop the process with SIGTERM"
        }
        return nil
    }

    /// An election needs a voter with direct links to a majority. A link counts unless a member reports that it is broken.
    private static func canElectLeader(among voters: [MemberID], _ reports: ReportTable, _ context: MemberContext)
        -> Bool
    {
        func hears(_ member: MemberID, _ other: MemberID) -> Bool {
            member == other || reports.connectivity(of: member)?.hears.contains(other) != false
        }
        return voters.contains { candidate in
            voters.count { hears(candidate, $0) && hears($0, candidate) } >= context.raft.configuration.majority
        }
    }

    private static func remedy(for unavailable: [MemberID], _ reports: ReportTable, _ context: MemberContext) -> String
    {
        guard !unavailable.isEmpty else { return "add voters first" }
        let stopping: [MemberID] = unavailable.filter { reports.latest(of: $0)?.report.trouble == .stopping }
        guard stopping.isEmpty else {
            return "\(context.names(of: stopping)) was asked to stop too, so try again while it is running"
        }
        return "start or repair \(context.names(of: unavailable)) first"
    }
}
