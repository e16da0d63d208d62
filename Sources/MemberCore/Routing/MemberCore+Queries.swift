package import Instants
package import Raft
package import TrustStore

/// Answers the driver's queries, which produce no effects.
extension MemberCore {
    package var lifecycle: Lifecycle { context.lifecycle }
    package var leader: MemberID? { context.raft.leader }
    package var term: Term { context.raft.term }
    package var isLeader: Bool { context.raft.isLeader }
    package var voters: [MemberID] { context.raft.configuration.voters }
    package var raftStatus: RaftStatus { raft.status }
    /// The state of the latest published view.
    package var state: TrustState { context.state }
    package var applied: AppliedPosition { machine.applied }

    /// The result of a request that this member has applied, if it succeeded and is still remembered.
    package func result(of requestID: RequestID) -> CommandResult? { machine.state.result(of: requestID) }

    package func name(of member: MemberID) -> String { context.name(of: member) }

    package func freshness(at clocks: ClockReading) -> Freshness {
        context.clocks = clocks
        return reads.freshness(context)
    }

    /// Returns the cluster's time in Unix milliseconds, or nil if this member does not know it.
    package func clusterTime(at instant: MonotonicInstant) -> Int64? { timekeeper.clock.now(at: instant) }

    /// - Parameter judged: The numbers of tokens that this member has accepted and rejected since it started.
    package func status(judged: JudgedTotals, at clocks: ClockReading) -> ClusterStatus {
        StatusBuilder(
            context: context, raft: raft.status, reports: reports.table, clock: timekeeper.clock,
            freshness: freshness(at: clocks), judged: judged, useReportedAt: uses.reportedAt,
            unsupported: floor.dismissed
        ).build()
    }

    package func peerReachability(at clocks: ClockReading) -> PeerReachability {
        context.clocks = clocks
        return PeerReachability(reports.table, context)
    }

    /// Returns the state of an applied entry on each member, without waiting.
    package func effectsByNow(of index: LogIndex, at clocks: ClockReading) -> [MemberEffect] {
        context.clocks = clocks
        return propagation.effectsByNow(of: index, reports.table, context)
    }

    /// Returns an explanation if removing or demoting the member would leave no quorum.
    package func obstacle(toRemoving member: MemberID, at clocks: ClockReading) -> String? {
        context.clocks = clocks
        return Leadership.obstacle(toRemoving: member, reports.table, context)
    }

    /// Returns an explanation if the other voters would have no quorum without this member.
    package func obstacleToStopping(
        reportsSince since: MonotonicInstant, probe: LogIndex = .zero, at clocks: ClockReading
    ) -> String? {
        context.clocks = clocks
        return Leadership.obstacleToStopping(reportsSince: since, probe: probe, reports.table, context)
    }

    /// The first entry that no voter is known to have committed. Nil if a new entry is not needed or not possible.
    package var indexToTestBeforeStopping: LogIndex? {
        let takesChanges: Bool = context.lifecycle.callError == nil && context.storageTrouble == nil
        guard context.isVoter(context.id), takesChanges else { return nil }
        let reported: [LogIndex] = context.otherVoters.compactMap { reports.table.latest(of: $0)?.report.commitIndex }
        return max(context.raft.commitIndex, reported.max() ?? .zero).next
    }

    /// Returns the audit log entries that would be lost with this member, or nil if the remaining members have them.
    package func auditLoss(byRemoving member: MemberID, at clocks: ClockReading) -> AuditLoss? {
        context.clocks = clocks
        return backfill.loss(byRemoving: member, reports.table, context)
    }

    /// Returns true if the replicas have kept up, so that the next part of a long import may be proposed.
    package func hasRoomForImportPart(at clocks: ClockReading) -> Bool {
        context.clocks = clocks
        return proposals.hasRoomForImportPart(replicas: reports.table.appliedByFreshReplicas(context), now: context.now)
    }
}
