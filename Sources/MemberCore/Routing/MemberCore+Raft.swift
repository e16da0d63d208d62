import HashTreeCollections
import Instants
import Raft
import TrustStore

/// Routes the output of Raft, and publishes the state that results from it.
extension MemberCore {
    /// Passes one input to Raft, and hands each part of its output to the driver or to an owner.
    func step(_ input: RaftInput) {
        guard context.lifecycle.isRunning else { return }
        if case .received(let message) = input { propagation.received(message, at: context.now) }
        let output = raft.step(input)
        context.raft = RaftSummary(&raft)
        propagation.noteLeadership(context)
        needsFlush = true
        for operation in output.storage {
            effects.append(.persist(operation))
            backlog.add(operation, context)
        }
        for load in output.loads { effects.append(.load(load)) }
        for work in output.snapshots { effects.append(.snapshot(work)) }
        for message in output.messages { effects.send(.raft(message), to: message.to) }
        sendReport(to: reports.takePeers(toAccompany: output.messages, context))
        committed += output.committed
        for event in output.events { received(event) }
        for result in output.proposals { proposals.received(result, context, &effects) }
        for result in output.transfers { leadership.received(result, context, &effects) }
        for read in output.reads { reads.confirmed(read, context, &effects) }
        for id in output.failedReads { reads.failed(id) }
        if let operation = backlog.takeReportable(context) { step(.persisted(upTo: operation)) }
        guard proposals.isBatchDue(context) else { return }
        // The next batch leaves before the committed entries are applied, so that the disks work in the meantime.
        proposeBatch()
        effects.append(.flush)
    }

    func storageCompleted(_ input: RaftInput) {
        if case .persisted(let operation) = input { backlog.completed(upTo: operation) }
        step(input)
    }

    private func received(_ event: RaftEvent) {
        if let line = LogLine(event, context) { effects.append(.log(line)) }
        switch event {
        case .roleChanged: proposals.roleChanged()
        case .leaderChanged(let leader, _):
            reads.leaderChanged()
            leadership.leaderChanged(to: leader, context, &effects)
            integrity.leaderChanged()
            effects.append(.later(.retry))
        // Replicas connect only to voters, so a change of voters changes the peers.
        case .configurationChanged: peersChanged()
        case .stopped(let alarm): halt("the Raft log is inconsistent (\(alarm)); stop this member and replace it")
        case .steppedDown, .configurationCommitted, .truncated, .peerNeedsSnapshot, .snapshotInstalled, .compacted,
            .recovered, .ignoredMessage:
            break
        }
    }

    // MARK: - Applying

    func applyCommitted() {
        let entries = exchange(&committed, with: [])
        // A quarantined member applies nothing, because its state will be replaced.
        guard let first = entries.first?.index, context.lifecycle.callError == nil else { return }
        let batch = machine.apply(entries)
        for _ in 0..<batch.timeResets {
            proposals.timeWasReset()
            effects.logNotice("the log's time was reset; all earlier tokens are revoked")
        }
        if !batch.digests.isEmpty { finishApplying(batch, from: first) }
        if let difference = integrity.applied(batch.digests, from: first, context) { quarantine(difference) }
        if let error = batch.error { halt("entry \(context.appliedIndex.next) cannot be applied: \(error)") }
    }

    private func finishApplying(_ batch: StateMachine.Batch, from first: LogIndex) {
        let hasNewLevel = machine.state.featureLevel != context.state.featureLevel
        publish(.entries(changes: batch.changes, collections: batch.collections))
        propagation.appliedEntries(time: clusterTime(at: context.now), context)
        if batch.collections.contains(.members) || batch.collections.contains(.removedMembers) {
            membershipChanged()
        } else if hasNewLevel {
            peersChanged()
        }
        proposals.applied(batch.commands, &effects)
        reads.published(context, &effects)
        sendReport(to: propagation.takeOwedReports(applied: context.appliedIndex))
        sendDueReports()
        effects.append(
            .notifyApplied(AppliedChanges(first: first, through: context.appliedIndex, commands: batch.commands)))
        if context.state.removedMembers.keys.contains(context.id) { fence(Lifecycle.removedReason) }
        step(.applied(through: context.appliedIndex))
    }

    /// Replaces the state with that of the leader's snapshot. The confirmed freshness remains valid, because the new state
    /// contains everything that the previous one did.
    func install(_ state: TrustState, at applied: AppliedPosition) {
        guard context.lifecycle.isRunning else { return }
        committed.removeAll { $0.index <= applied.index }
        machine.install(state, at: applied)
        integrity.installed(applied)
        endQuarantine()
        guard state.featureLevel <= TrustState.featureLevel else {
            return halt("\(CommandError.featureLevel(state.featureLevel))")
        }
        publish(.snapshot)
        propagation.installedSnapshot(context)
        membershipChanged()
        proposals.installed(state, &effects)
        reads.published(context, &effects)
    }

    /// Every new state becomes visible here, before any caller or peer is informed of it.
    private func publish(_ source: StateUpdate.Source) {
        // The copy for readers omits the index of request IDs, which is needed only to apply entries.
        let state = machine.state.forReaders
        context.published(state, at: machine.applied.index)
        let update = StateUpdate(
            state: state, applied: machine.applied, source: source, isCatchingUp: monitor.isCatchingUp)
        effects.append(.publish(update))
    }
}
