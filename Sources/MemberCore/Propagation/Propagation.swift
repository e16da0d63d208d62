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
        /// Nil for the verifiers from before a restore, which are not known individually.
        var id: MemberID?
        /// The member is stale already, and stays so until it has applied this index. Zero if that is not known.
        var staleUntil: LogIndex = .zero

        /// Callers do not wait for the member to apply this entry or an earlier one. That includes a stale member that
        /// still accepts tokens, because it may stay offline for long.
        var settledIndex: LogIndex { max(index, staleUntil) }

        func effect(of entry: LogIndex, hasBoundPassed: Bool) -> MemberEffect {
            guard index < entry else { return MemberEffect(member: member, standing: .applied) }
            guard hasBoundPassed || entry <= staleUntil else { return MemberEffect(member: member, standing: .waiting) }
            return MemberEffect(member: member, standing: refusesWhenStale ? .stale : .unknown)
        }
    }

    /// The entry for which a caller waits.
    private struct AwaitedEntry {
        let index: LogIndex
        /// From this instant, every member that lacks the entry is stale.
        let boundPassesAt: MonotonicInstant
    }

    /// A wait on behalf of a replica, which has no connection to the other replicas.
    private struct ReplicaWait {
        let index: LogIndex
        let deadline: MonotonicInstant
    }

    static let waitsMax = 4_096

    private var waits = WaitList<AwaitedEntry>(limit: waitsMax)
    /// Only the latest wait of each replica is kept.
    private var replicaWaits: [MemberID: ReplicaWait] = [:]
    private var request = ReportRequest()
    /// The peers that want a report once this member has applied an index. Only the latest request of each is kept.
    private var owedReports: [MemberID: LogIndex] = [:]
    private var removals: RemovedMembers
    /// The members as of the last change of the membership.
    private var knownMembers: TreeDictionary<MemberID, MemberRecord>
    private var appliedTimes: AppliedTimes
    private var proof = StalenessProof()
    private var relayed = RelayedProgress()
    /// The ephemeral verifiers that have reported their stop, until they are forgotten.
    private var stopped: Set<MemberID> = []

    /// - Parameter saved: The result of `removalsToSave` in this member's previous run.
    init(_ context: MemberContext, saved: [RemovalNote] = []) {
        removals = RemovedMembers(saved, now: context.now)
        knownMembers = context.state.members
        appliedTimes = AppliedTimes(of: context.id, applied: context.appliedIndex, at: context.now)
    }

    var isWaiting: Bool { !waits.isEmpty || !replicaWaits.isEmpty }

    /// Returns the time on this member's clock after which `bound` milliseconds have passed on every member's clock. The
    /// margin covers different clock rates and responses that are still in transit.
    static func certainlyStale(after bound: Int64) -> Duration { .milliseconds(bound + bound / 100 + 50) }

    // MARK: - Waiting

    /// Starts a wait for an entry that is already committed. Call `update` afterwards.
    ///
    /// - Parameter limit: Ends the wait before the staleness bound has passed.
    mutating func begin(
        _ call: CallID, index: LogIndex, limit: Duration? = nil, _ context: MemberContext, _ effects: inout Effects
    ) {
        let longest: Duration = Self.certainlyStale(after: context.settings.maxStalenessMilliseconds)
        let entry = AwaitedEntry(index: index, boundPassesAt: context.now + longest)
        let deadline: MonotonicInstant = context.now + min(limit ?? longest, longest)
        if !waits.add(call, entry, deadline: deadline) { effects.fail(call, .busy) }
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
        let settledByAll = members.lazy.map(\.settledIndex).min() ?? .max
        let now = context.now
        for wait in waits.remove(where: { $0.value.index <= settledByAll || $0.deadline <= now }) {
            let hasBoundPassed: Bool = wait.value.boundPassesAt <= now
            let result: [MemberEffect] = members.map { $0.effect(of: wait.value.index, hasBoundPassed: hasBoundPassed) }
            effects.answer(wait.call, .propagated(result))
        }
        let replicas = replicaWaits.filter { $0.value.index <= settledByAll || $0.value.deadline <= now }.keys.sorted()
        for replica in replicas { replicaWaits[replica] = nil }
        if let newest: LogIndex = waits.waits.map(\.value.index).max() {
            // The leader names a stale member again with each report, so no relay is needed for it. A statement that is
            // older than the leader's report is about a member that has returned.
            let leaderCommit: LogIndex = context.raft.leader.flatMap(reports.latest)?.report.commitIndex ?? .zero
            let awaited: [MemberID] = members.compactMap { member in
                let isNamedAsStale: Bool = member.staleUntil > .zero && member.staleUntil >= leaderCommit
                return member.index < newest && !isNamedAsStale ? member.id : nil
            }
            relayed.request(for: awaited, reports, context, &effects)
        }
        requestReports(reports, context, &effects)
        return replicas
    }

    mutating func cancel(_ call: CallID, _ effects: inout Effects) { waits.cancel(call, &effects) }

    mutating func failAll(with error: ProposeError, _ effects: inout Effects) {
        waits.failAll(with: error, &effects)
        replicaWaits = [:]
    }

    /// Returns the state of an entry on each member, without waiting. This member must have applied the entry.
    func effectsByNow(of index: LogIndex, _ reports: ReportTable, _ context: MemberContext) -> [MemberEffect] {
        let age = context.now - (appliedTimes.latestApplying(of: index) ?? context.now)
        let hasBoundPassed = age > Self.certainlyStale(after: context.settings.maxStalenessMilliseconds)
        let stamp = appliedTimes.stamp(of: index)
        return progress(reports, context).map { member in
            var effect: MemberEffect = member.effect(of: index, hasBoundPassed: hasBoundPassed)
            if effect.standing == .applied, let stamp, let id = member.id,
                let appliedAt = appliedTimes.first(index, by: id)?.time
            {
                effect.afterMilliseconds = max(0, appliedAt - stamp)
            }
            return effect
        }
    }

    /// Returns the progress of all members by name, followed by the removed members that may still accept tokens.
    private func progress(_ reports: ReportTable, _ context: MemberContext) -> [Progress] {
        let state: TrustState = context.state
        // A member that lacks this entry may use an older staleness bound or policy.
        let settingsIndex = state.cluster?.freshnessSince ?? .zero
        let members: [Progress] = state.members.values.map { member in
            let reported = max(
                reports.latest(of: member.id)?.report.appliedIndex ?? .zero, relayed.index(of: member.id))
            let index = member.id == context.id ? context.appliedIndex : reported
            let hasSettings: Bool = index >= settingsIndex || minimumIndex(of: member, reports) >= settingsIndex
            let refuses = state.stalenessPolicy(of: member.id) == .refuse
            return Progress(member: member.name, index: index, refusesWhenStale: refuses && hasSettings, id: member.id)
        }
        let removed: [Progress] = removals.thatMayAcceptTokens(state, now: context.now)
        let stale: [MemberID: LogIndex] = proof.staleMembers(context, removed: removed.compactMap(\.id))
        return (members.sorted { $0.member < $1.member } + removed).map { member in
            var member: Progress = member
            member.staleUntil = member.id.flatMap { stale[$0] } ?? .zero
            return member
        }
    }

    /// Returns an index that the member has applied whenever it accepts tokens. After joining or restarting, a member
    /// accepts no token until it has applied everything that was committed before.
    private func minimumIndex(of member: MemberRecord, _ reports: ReportTable) -> LogIndex {
        let reported: LogIndex = reports.latest(of: member.id)?.report.appliedIndex ?? .zero
        return max(
            member.joinedIndex, reported, appliedTimes.highestIndex(of: member.id), relayed.index(of: member.id))
    }

    // MARK: - Reports

    /// Asks the peers to report as soon as they have applied the awaited entry, so that the wait does not depend on the
    /// report interval. A replica lets the leader ask.
    private mutating func requestReports(_ reports: ReportTable, _ context: MemberContext, _ effects: inout Effects) {
        let awaited = waits.waits.map(\.value.index) + replicaWaits.values.map(\.index)
        guard context.lifecycle.isRunning, let index = request.next(for: awaited) else { return }
        guard !context.isReplica else {
            if let leader = context.raft.leader { effects.send(.relayWanted(index), to: leader) }
            return
        }
        // Another voter may know more about a removal, for example because this member joined after it.
        let removed = removals.thatMayAcceptTokens(context.state, now: context.now)
        if removed.contains(where: { !$0.refusesWhenStale }) {
            for voter in context.otherVoters where context.canSend(to: voter) {
                effects.send(.relayAsked, to: voter)
            }
        }
        for peer in context.connectedPeers where context.canSend(to: peer) {
            let appliedByPeer = reports.direct[peer]?.report.appliedIndex ?? .zero
            guard appliedByPeer < index else { continue }
            effects.send(.reportWanted(index), to: peer)
            // The connection to a member that was switched off can stay open, and no response will arrive.
            if reports.isReachable(peer, now: context.now) { request.sent(to: peer) }
        }
    }

    /// Records a peer's report, and returns true if it is the last response to the current report request.
    mutating func reported(_ applied: LogIndex, by peer: MemberID, at now: MonotonicInstant, time: Int64?) -> Bool {
        appliedTimes.applied(applied, by: peer, at: now, time: time)
        return request.isLastResponse(applied, from: peer)
    }

    mutating func received(_ relayed: [RelayedReport]) { removals.received(relayed) }

    mutating func noteProgress(_ reports: [RelayedReport], _ context: MemberContext) {
        relayed.received(reports, context)
    }

    /// Returns the last known progress of the removed members, for a peer that requests relayed reports.
    func reportsOfRemovedMembers(now: MonotonicInstant) -> [RelayedReport] { removals.reports(now: now) }

    mutating func oweReport(of index: LogIndex, to peer: MemberID) { owedReports[peer] = index }

    /// Returns the peers that must now receive the report that they requested.
    mutating func takeOwedReports(applied: LogIndex) -> [MemberID] {
        guard !owedReports.isEmpty else { return [] }
        let due = owedReports.filter { $0.value <= applied }.keys.sorted()
        for peer in due { owedReports[peer] = nil }
        return due
    }

    // MARK: - Stale members

    /// Call this before Raft handles the message.
    mutating func received(_ message: Message, at now: MonotonicInstant) { proof.received(message, at: now) }

    mutating func received(_ stale: StaleMembers) { proof.received(stale) }

    mutating func requestMissingReports(
        of stale: StaleMembers, from leader: MemberID, _ reports: ReportTable, _ context: MemberContext,
        _ effects: inout Effects
    ) {
        relayed.requestMissingReports(of: stale.members, from: leader, reports, context, &effects)
    }

    /// Call this after each step of Raft.
    mutating func noteLeadership(_ context: MemberContext) { proof.noteLeadership(context) }

    /// On the leader, tells the peers which members are stale.
    func sendStaleMembers(
        to peers: [MemberID], _ reports: ReportTable, _ context: MemberContext, _ effects: inout Effects
    ) {
        guard !peers.isEmpty, context.raft.isLeader else { return }
        let removed: [MemberID] = removals.thatMayAcceptTokens(context.state, now: context.now).compactMap(\.id)
        guard let stale: StaleMembers = proof.ownStatement(context, removed: removed) else { return }
        for peer in peers where reports.isReachable(peer, now: context.now) {
            effects.send(.staleMembers(stale), to: peer)
        }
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
        removals.update(context)
        for id in context.state.removedMembers.keys {
            if let member = knownMembers[id] {
                removals.record(minimumIndex(of: member, reports), appliedBy: id)
            } else {
                removals.record(reports.latest(of: id)?.report.appliedIndex ?? .zero, appliedBy: id)
            }
        }
        knownMembers = context.state.members
        stopped = stopped.filter { context.state.members.keys.contains($0) }
    }

    mutating func noteStop(of verifier: MemberID, _ context: MemberContext) {
        if context.state.members[verifier]?.isEphemeral == true { stopped.insert(verifier) }
    }

    /// Returns the ephemeral verifiers that cannot accept a token again.
    func stoppedVerifiers(_ context: MemberContext) -> [MemberID] {
        (stopped + removals.staleVerifiers(context.state, now: context.now)).sorted()
    }

    /// Returns what this member must still know about the removed members after a restart.
    func removalsToSave(_ context: MemberContext) -> [RemovalNote] {
        removals.notes(now: context.now)
    }

    /// Forgets all other peers.
    mutating func retain(_ peers: Set<MemberID>, _ context: MemberContext) {
        owedReports = owedReports.filter { peers.contains($0.key) }
        appliedTimes.keep { peers.contains($0) || $0 == context.id }
        relayed.retain(peers)
        proof.forgetOldRequests(now: context.now)
    }
}
