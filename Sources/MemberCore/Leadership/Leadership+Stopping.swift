import Instants
import Raft

extension Leadership {
    /// Returns an explanation if the other voters would have no quorum while this member is stopped.
    ///
    /// - Parameter since: Earlier reports do not count, because their senders may have stopped in the meantime.
    static func obstacleToStopping(
        reportsSince since: MonotonicInstant, _ reports: ReportTable, _ context: MemberContext
    )
        -> String?
    {
        guard context.isVoter(context.id) else { return nil }
        let voters: [MemberID] = context.raft.configuration.voters
        let unavailable: [MemberID] = voters.filter { voter in
            guard voter != context.id else { return false }
            guard let received: ReceivedReport = reports.latest(of: voter), received.at >= since else { return true }
            return received.report.trouble?.supportsQuorum == false
        }
        let remaining: Int = voters.count - 1 - unavailable.count
        guard remaining <= voters.count / 2 else { return nil }
        let remedy: String =
            unavailable.isEmpty ? "add voters first" : "start or repair \(context.names(of: unavailable)) first"
        return
            "stopping \(context.name(of: context.id)) would leave \(remaining) of \(voters.count) voters available, which is not a quorum; "
            + "\(remedy), or stop the process with SIGTERM"
    }
}
