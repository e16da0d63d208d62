import Instants
import Raft
import TrustStore

/// Routes the periodic tick.
extension MemberCore {
    /// Handles one firing of the timer, which is called a turn. On a replica, a turn counts as several Raft ticks.
    ///
    /// - Parameter judged: The numbers of tokens that this member has accepted and rejected since it started.
    func tick(_ judged: JudgedTotals) {
        guard !context.lifecycle.isStopped else { return }
        needsFlush = true
        reports.update(judged)
        keepTime()
        let dueTicks: Int = ticks.takeDueTicks(countMax: raft.settings.electionTicks / 2, context)
        if dueTicks > 1 { step(.skippedTicks(dueTicks - 1)) }
        step(.tick)
        expireCalls()
        if slowChecks.admits(context.now) {
            checkPeers()
            checkDisk()
        }
        guard context.lifecycle.isRunning else { return }
        retry()
        sendDueReports()
        requestRelay()
        if context.state.isBelowFloor {
            raiseToFloor()
        } else {
            performDuties()
            reportUses()
            announceAddresses()
        }
        let isFresh = reads.freshness(context).isFresh
        if discovery.search(isFresh: isFresh, reports.table, context, &effects) { peersChanged() }
        if isFresh, backfillSteps.admits(context.now) { backfill.tick(reports.table, context, &effects) }
        if removalSaves.admits(context.now) { saveRemovals() }
        integrity.tick(now: context.now, &effects)
        if let input = integrity.nextRepairStep(reports.table, context) { step(input) }
        monitor.logProgress(isFresh: isFresh, reports.table, context, &effects)
        dial()
    }

    private func keepTime() {
        let mayHavePaused = timekeeper.tick(isStarting: monitor.isCatchingUp, context, &effects)
        // An age that was measured across a pause of the machine is too small, so the state counts as stale.
        if mayHavePaused { reads.doubtAge(&effects) }
        effects.append(.setClusterTime(offset: timekeeper.clock.carriedOffset, isKnown: timekeeper.clock.isKnown))
        // A replica realigns its timer at every turn.
        if context.isReplica { ticks.schedule(time: clusterTime(at: context.now), context, &effects) }
    }

    /// Runs the checks whose cost grows with the number of members.
    private func checkPeers() {
        monitor.observe(
            reads.freshness(context), isTimeKnown: timekeeper.clock.isKnown, reports.table, context, &effects)
        effects.append(.checkConnections(lastReports: reports.table.linkedAt))
        let reroutedPeers = detours.update(reports.table, context, &effects)
        context.routes = detours.routes
        for peer in reroutedPeers { step(.connected(peer)) }
    }

    private func checkDisk() {
        let pace = DiskPace(
            awaited: context.setup.tick * raft.oldestWriteTicks, backlogged: backlog.age(now: context.now),
            electionTimeout: context.setup.tick * raft.settings.electionTicks)
        if pace == .stalled, context.diskPace != .stalled {
            effects.logWarning("the disk has stalled, so this member cannot take new changes")
        }
        context.diskPace = pace
        if context.raft.isLeader { step(.probeDisk) }
    }

    private func expireCalls() {
        proposals.expire(isTimeKnown: timekeeper.clock.isKnown, context, &effects)
        reads.expire(context, &effects)
        leadership.expire(now: context.now, &effects)
        updatePropagation()
    }

    private func performDuties() {
        guard leadership.isRoundDue(appliedTerm: machine.applied.position.term, context, &effects) else { return }
        var memberToRemove: MemberID?
        // A leaving member is not removed while it may still report uses of credentials.
        let awaited: Set<MemberID> = uses.awaitedMembers(in: context.state, now: context.now)
        switch leadership.nextMembershipStep(raft.status, reports.table, keeping: awaited, context, &effects) {
        case .setVoters(let voters): step(proposals.proposeVoters(voters))
        case .transferLeadership(let target): step(.unawaitedTransfer(to: target))
        case .remove(let member): memberToRemove = member
        case nil: break
        }
        let table = reports.table
        let level = context.state.featureLevel
        let inputs = DutyInputs(
            term: context.raft.term, now: context.now, mayForget: timekeeper.mayForget(context),
            applied: table.direct.mapValues(\.report.appliedIndex), reportedAt: table.direct.mapValues(\.at),
            commonFeatureLevel: level < TrustState.featureLevel ? table.commonFeatureLevel(context) : level,
            memberToRemove: memberToRemove, stoppedVerifiers: propagation.stoppedVerifiers(context))
        effects.append(.performDuties(inputs))
    }

    private func raiseToFloor() {
        let isCurrent: Bool = reads.hasUnusedConfirmation(context)
        if let raise = floor.takeRaise(isCurrent: isCurrent, reports.table, context) { offerUnawaited(raise.encode()) }
    }

    private func announceAddresses() {
        if let encoded = discovery.takeAnnouncement(context, &effects) { offerUnawaited(encoded) }
    }

    /// A member that no peer can reach may not know the leader. It then sends its proposal to every connected peer.
    private func offerUnawaited(_ encoded: [UInt8]) {
        guard context.raft.leader != context.id else {
            return proposals.accept(encoded, from: .configuration, ledger, context, &effects)
        }
        let recipients = if let leader = context.raft.leader { [leader] } else { context.connectedPeers }
        for peer in recipients where !context.isVerifier(peer) {
            effects.send(.proposal(encoded), to: peer)
        }
    }
}
