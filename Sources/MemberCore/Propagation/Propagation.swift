import HashTreeCollections
import Instants
import Raft
import TrustStore

/// Implements `wait=everywhere`. It answers a caller once every member has applied a log index, or must by now be
/// rejecting tokens as stale.
struct Propagation {
    /// How far one member is known to be.
    struct Progress {
        let member: String
        /// The index that the member has reported as applied.
        let index: LogIndex
        /// True if the member is known to reject tokens once it is stale by the cluster's current bound.
        let refusesWhenStale: Bool
    }

    /// A wait on behalf of a replica, which has no connection to the other replicas.
    private struct ReplicaWait {
        let index: LogIndex
        let deadline: MonotonicInstant
    }

    static let waitsMax = 4_096

    private var waits = WaitList<LogIndex>(limit: waitsMax)
    /// Only the latest wait of each replica is kept.
    private var replicaWaits: [MemberID: ReplicaWait] = [:]
    private var request = ReportRequest()
    /// The peers that want a report once this member has applied an index. Only the latest request of each is kept.
    private var owedReports: [MemberID: LogIndex] = [:]
    private var removals = RemovedMembers()
    private var appliedTimes: AppliedTimes

    init(_ context: MemberContext) {
        appliedTimes = AppliedTimes(of: context.id, applied: context.appliedIndex, at: context.now)
    }

    var isWaiting: Bool { !waits.isEmpty || !replicaWaits.isEmpty }

    /// Returns the time on this member's clock after which `bound` milliseconds have passed on every member's clock. The
    /// margin covers different clock rates and responses that are still in transit.
    static func certainlyStale(after bound: Int64) -> Duration { .milliseconds(bound + bound / 100 + 50) }

    // MARK: - Waiting

    /// Starts a wait for an entry that is already committed. Call `update` afterwards.
    mutating func begin(_ call: CallID, index: LogIndex, _ context: MemberContext, _ effects: inout Effects) {
        let deadline = context.now + Self.certainlyStale(after: context.settings.maxStalenessMilliseconds)
        if !waits.add(call, index, deadline: deadline) { effects.fail(call, .busy) }
    }

    /// Starts a short wait on behalf of a replica, and returns whether it did. Call `update` afterwards.
    ///
    /// An uncommitted index is ignored. The report request for it might never be answered, and would block later ones.
    mutating func begin(forReplica replica: MemberID, index: LogIndex, _ context: MemberContext) -> Bool {
        guard !context.isReplica, index <= context.raft.commitIndex else { return false }
        replicaWaits[replica] = ReplicaWait(index: index, deadline: context.now + PeerReports.relayTimeout)
        return true
    }

    /// Ends the waits that are complete, and requests reports for the others. Call this after reports and at each tick.
    ///
    /// - Returns: The replicas whose wait has ended. Each must now receive the reports of all members.
    mutating func update(_ reports: ReportTable, _ context: MemberContext, _ effects: inout Effects) -> [MemberID] {
        guard isWaiting else { return [] }
        let members = progress(reports, context)
        let (lowest, now) = (members.lazy.map(\.index).min() ?? .max, context.now)
        for wait in waits.remove(where: { $0.value <= lowest || $0.deadline <= now }) {
            effects.answer(wait.call, .propagated(members.map { Self.result(for: $0, waitingFor: wait.value) }))
        }
        let replicas = replicaWaits.filter { $0.value.index <= lowest || $0.value.deadline <= now }.keys.sorted()
        for replica in replicas { replicaWaits[replica] = nil }
        requestReports(reports, context, &effects)
        return replicas
    }

    mutating func cancel(_ call: CallID, _ effects: inout Effects) { waits.cancel(call, &effects) }

    mutating func failAll(with error: ProposeError, _ effects: inout Effects) {
        waits.failAll(with: error, &effects)
        replicaWaits = [:]
    }

    /// Returns the state of an entry on each member, without waiting. This member must have applied the entry.
    func effectsByNow(of index: LogIndex, _ reports: ReportTable, _ context: MemberContext) -> [EffectByNow] {
        let age = context.now - (appliedTimes.latestApplying(of: index) ?? context.now)
        let isOver = age > Self.certainlyStale(after: context.settings.maxStalenessMilliseconds)
        let stamp = appliedTimes.stamp(of: index)
        return progress(reports, context).map { member in
            guard member.index >= index else {
                let standing: EffectByNow.Standing = !isOver ? .waiting : member.refusesWhenStale ? .stale : .unknown
                return EffectByNow(member: member.member, standing: standing, afterMilliseconds: nil)
            }
            let time = context.state.member(named: member.member).flatMap { appliedTimes.first(index, by: $0.id)?.time }
            let delay = time.flatMap { time in stamp.map { max(0, time - $0) } }
            return EffectByNow(member: member.member, standing: .applied, afterMilliseconds: delay)
        }
    }

    private static func result(for member: Progress, waitingFor index: LogIndex) -> MemberEffect {
        let reason: MemberEffect.Reason = member.index >= index ? .applied : member.refusesWhenStale ? .stale : .unknown
        return MemberEffect(member: member.member, reason: reason)
    }

    /// Returns the progress of all members by name, followed by the removed members that may still accept tokens.
    private func progress(_ reports: ReportTable, _ context: MemberContext) -> [Progress] {
        let refuses = context.settings.stalenessPolicy == .refuse
        let settingsIndex = context.state.cluster?.freshnessSince ?? .zero
        let members = context.state.members.values.map { member in
            let reported = reports.latest(of: member.id)?.report.appliedIndex ?? .zero
            let index = member.id == context.id ? context.appliedIndex : reported
            return Progress(member: member.name, index: index, refusesWhenStale: refuses && index >= settingsIndex)
        }
        return members.sorted { $0.member < $1.member } + removals.thatMayAcceptTokens(context.state, now: context.now)
    }

    // MARK: - Reports

    /// Asks the peers to report as soon as they have applied the awaited entry, so that the wait does not depend on the
    /// report interval. A replica lets the leader ask.
    private mutating func requestReports(_ reports: ReportTable, _ context: MemberContext, _ effects: inout Effects) {
        let awaited = waits.waits.map(\.value) + replicaWaits.values.map(\.index)
        guard context.lifecycle.isRunning, let index = request.next(for: awaited) else { return }
        guard !context.isReplica else {
            if let leader = context.raft.leader { effects.send(.relayWanted(index), to: leader) }
            return
        }
        for peer in context.connectedPeers where context.canSend(.reportWanted(index), to: peer) {
            // A leader of version 0.2.0 may hold the entry back from other members until it receives this frame.
            guard reports.direct[peer]?.report.appliedIndex ?? .zero < index || peer == context.raft.leader else {
                continue
            }
            effects.send(.reportWanted(index), to: peer)
            request.sent(to: peer)
        }
    }

    /// Records a peer's report, and returns true if it is the last response to the current report request.
    mutating func reported(_ applied: LogIndex, by peer: MemberID, at now: MonotonicInstant, time: Int64?) -> Bool {
        appliedTimes.applied(applied, by: peer, at: now, time: time)
        return request.isLastResponse(applied, from: peer)
    }

    mutating func received(_ relayed: [RelayedReport]) { removals.received(relayed) }

    /// Returns the last known progress of the removed members, for a replica that requests relayed reports.
    func reportsOfRemovedMembers(now: MonotonicInstant) -> [RelayedReport] { removals.reports(now: now) }

    mutating func oweReport(of index: LogIndex, to peer: MemberID) { owedReports[peer] = index }

    /// Returns the peers that must now receive the report that they requested.
    mutating func takeOwedReports(applied: LogIndex) -> [MemberID] {
        guard !owedReports.isEmpty else { return [] }
        let due = owedReports.filter { $0.value <= applied }.keys.sorted()
        for peer in due { owedReports[peer] = nil }
        return due
    }

    // MARK: - This member's state

    /// Call this after entries were applied. `time` is the cluster's time.
    mutating func appliedEntries(time: Int64?, _ context: MemberContext) {
        appliedTimes.applied(context.appliedIndex, by: context.id, at: context.now, time: time)
        appliedTimes.stamped(context.appliedIndex, context.state.appliedAtMilliseconds)
    }

    mutating func installedSnapshot(_ context: MemberContext) {
        appliedTimes.applied(context.appliedIndex, by: context.id, at: context.now, time: nil)
    }

    /// Call this before the reports of removed members are discarded.
    mutating func membershipChanged(_ reports: ReportTable, _ context: MemberContext) {
        removals.update(context.state, reports, now: context.now)
    }

    /// Forgets all other peers.
    mutating func retain(_ peers: Set<MemberID>, _ context: MemberContext) {
        owedReports = owedReports.filter { peers.contains($0.key) }
        appliedTimes.keep { peers.contains($0) || $0 == context.id }
    }
}
