import Instants
import Raft
import TrustStore

/// Routes the status reports of the members.
extension MemberCore {
    /// Handles the parts of a report that count only on a direct link. The run counter continues the one in that
    /// connection's hello. On a detour, it may belong to a later run, whose hello would then look like a copy's.
    func received(_ report: PeerReport, onLinkFrom peer: MemberID) {
        guard context.lifecycle.isRunning else { return }
        reports.noteLink(from: peer, now: context.now)
        integrity.received(lineageCounter: report.lineageCounter, from: peer, context, &effects)
    }

    func received(_ report: PeerReport, from peer: MemberID) {
        let received = ReceivedReport(report: report, at: context.now, wallClock: context.clocks.wallMilliseconds)
        // The peer may be waiting for the cluster's time.
        let wasUnreachable = reports.received(received, from: peer)
        if wasUnreachable { sendReport(to: [peer]) }
        timekeeper.received(received, from: peer, context, &effects)
        let isLastAwaitedReport = propagation.reported(
            report.appliedIndex, by: peer, at: context.now, time: clusterTime(at: context.now))
        // Each update iterates over all members, so the reports of hundreds of replicas share one.
        if isLastAwaitedReport || context.isVoter(peer) { updatePropagation() }
        if let difference = integrity.compare(with: report, of: peer, context) { quarantine(difference) }
    }

    /// Only voters receive the reports of all members, so only they may relay them.
    func received(_ relayed: [RelayedReport], from peer: MemberID) {
        guard context.isVoter(peer) else { return }
        resume(afterRelay: reports.received(relayed, context))
        propagation.received(relayed)
        propagation.noteProgress(relayed, context)
        updatePropagation()
    }

    /// Only a voter can have been the leader.
    func received(_ stale: StaleMembers, from peer: MemberID) {
        guard context.isVoter(peer) else { return }
        propagation.received(stale)
        propagation.requestMissingReports(of: stale, from: peer, reports.table, context, &effects)
        updatePropagation()
    }

    func relayReports(to replica: MemberID) {
        let all =
            reports.table.reportsToRelay(now: context.now)
            + propagation.reportsOfRemovedMembers(now: context.now)
        // A voter's periodic connectivity goes only to the other voters.
        effects.send(.connectivity(reports.ownConnectivity(context)), to: replica)
        effects.send(.relayed(all), to: replica)
        propagation.sendStaleMembers(to: [replica], reports.table, context, &effects)
    }

    func sendDueReports() { sendReport(to: reports.takeDuePeers(context, &effects)) }

    func sendReport(to peers: [MemberID]) {
        guard !peers.isEmpty, context.lifecycle.isRunning else { return }
        // A replica gets the statement with the relayed reports, which it requests while a caller waits.
        propagation.sendStaleMembers(to: peers.filter { context.isVoter($0) }, reports.table, context, &effects)
        var report = ownReport()
        report.trouble = MemberTrouble(context, isRecovering: raft.isRecovering)
        for peer in peers { effects.send(.status(report), to: peer) }
    }

    /// Returns this member's report without its trouble.
    private func ownReport() -> PeerReport {
        PeerReport(
            appliedIndex: context.appliedIndex, commitIndex: context.raft.commitIndex, term: context.raft.term,
            isLeader: context.raft.isLeader,
            ageMilliseconds: reads.freshness(context).ageMilliseconds.map { UInt64(clamping: $0) },
            wallClockMilliseconds: context.clocks.wallMilliseconds, version: context.setup.version,
            featureLevel: UInt32(clamping: context.announcedFeatureLevel), lineageCounter: integrity.ownLineage.counter,
            digest: context.lifecycle.isQuarantined ? nil : machine.applied.digest,
            clusterTimeMilliseconds: clusterTime(at: context.now))
    }
}
