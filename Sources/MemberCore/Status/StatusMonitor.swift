import HashTreeCollections
import Instants
import Raft
import TrustStore

/// Observes readiness, produces the cluster events, and logs the progress of a member that is catching up. No other owner
/// depends on any of them.
struct StatusMonitor {
    private var watch = ClusterWatch()
    /// The member names are cached, because collecting them takes longer the more members there are.
    private var names: [MemberID: String] = [:]
    /// The members that this replica has no connection to, so that it cannot detect when they go offline.
    private var unwatched: Set<MemberID> = []
    private var snapshotLines = Throttle(.seconds(1))
    private var entryLines = Throttle(.seconds(1))
    /// True until this member has been up to date for the first time since it started.
    private(set) var isCatchingUp = true
    private var isDiskTroubleShared: Bool = false

    mutating func membershipChanged(_ context: MemberContext) {
        names = Dictionary(uniqueKeysWithValues: context.state.members.values.map { ($0.id, $0.name) })
        unwatched = context.isReplica ? Set(names.keys.filter { !context.isVoter($0) }) : []
    }

    /// Emits an event for each difference since the previous call.
    mutating func observe(
        _ freshness: Freshness, isTimeKnown: Bool, _ reports: ReportTable, _ context: MemberContext,
        _ effects: inout Effects
    ) {
        observeDisks(reports, context, &effects)
        let reason = reasonNotReady(freshness, isTimeKnown: isTimeKnown, context)
        let facts = ClusterFacts(
            leader: context.raft.leader, term: context.raft.term, voters: context.raft.configuration.voters,
            members: names,
            online: Set(reports.reachableMembers(context) + [context.id]), unwatched: unwatched, isReady: reason == nil,
            reason: reason)
        for event in watch.observe(facts) { effects.append(.notify(event)) }
    }

    /// A member that cannot write is not ready, because it falls behind while the others commit. If they cannot commit
    /// either, it keeps verifying, and a load balancer has no better member to choose.
    private mutating func observeDisks(_ reports: ReportTable, _ context: MemberContext, _ effects: inout Effects) {
        let isShared: Bool = context.disablingStorageTrouble != nil && !Self.canOthersCommit(reports, context)
        guard isShared != isDiskTroubleShared else { return }
        isDiskTroubleShared = isShared
        effects.append(.setSharedDiskTrouble(isShared))
    }

    private static func canOthersCommit(_ reports: ReportTable, _ context: MemberContext) -> Bool {
        let voters = context.raft.configuration.voters
        let writingCount: Int = voters.count { voter in
            guard voter != context.id, let report: PeerReport = reports.recent(of: voter, now: context.now) else {
                return false
            }
            return report.trouble?.supportsQuorum ?? true
        }
        return writingCount > voters.count / 2
    }

    /// Returns the most serious reason why this member is not ready, or nil if it is ready.
    private func reasonNotReady(_ freshness: Freshness, isTimeKnown: Bool, _ context: MemberContext) -> String? {
        if let reason = context.lifecycle.haltReason { return reason }
        if let reason = context.lifecycle.quarantineReason { return reason }
        if let reason = context.disablingStorageTrouble, !isDiskTroubleShared || !freshness.vouches { return reason }
        if !freshness.vouches { return "member_stale: this member cannot confirm that its state is up to date" }
        if !isTimeKnown { return "clock_unsure: this member cannot determine the current time" }
        return nil
    }

    /// Logs once a second how far a snapshot or the initial catch-up has progressed.
    mutating func logProgress(isFresh: Bool, _ reports: ReportTable, _ context: MemberContext, _ effects: inout Effects)
    {
        logSnapshotProgress(context, &effects)
        guard isCatchingUp, context.raft.leader != nil else { return }
        if isFresh {
            isCatchingUp = false
            effects.append(.caughtUp)
            effects.logNotice("caught up; this member verifies tokens", ["index": "\(context.appliedIndex)"])
        } else if context.raft.incomingSnapshot == nil, entryLines.admits(context.now) {
            let committed = reports.direct.values.map(\.report.commitIndex).reduce(context.raft.commitIndex, max)
            effects.logNotice("catching up", ["applied": "\(context.appliedIndex)", "committed": "\(committed)"])
        }
    }

    private mutating func logSnapshotProgress(_ context: MemberContext, _ effects: inout Effects) {
        guard let snapshot = context.raft.incomingSnapshot, snapshot.bytesTotal > 0 else {
            return snapshotLines.reset()
        }
        guard snapshotLines.admits(context.now) else { return }
        effects.logNotice(
            "receiving a snapshot: \(snapshot.bytesDone * 100 / snapshot.bytesTotal) %",
            ["bytes": "\(snapshot.bytesDone)", "of": "\(snapshot.bytesTotal)", "index": "\(snapshot.index)"])
    }
}
