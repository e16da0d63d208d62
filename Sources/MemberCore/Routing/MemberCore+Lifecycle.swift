import Raft

/// Moves the member between running, quarantined, halted and stopped.
extension MemberCore {
    func start() {
        ticks.schedule(time: clusterTime(at: context.now), context, &effects)
        membershipChanged()
    }

    func stop() {
        guard !context.lifecycle.isStopped else { return }
        context.lifecycle.isStopped = true
        if !backlog.isEmpty, context.storageTrouble != nil || context.diskPace != .normal {
            effects.logWarning(
                "this verifier is stopping with changes that are not on its disk",
                ["applied": "\(context.appliedIndex)"])
        }
        reads.withdrawFreshness(&effects)
        effects.append(.setLifecycle(context.lifecycle))
        failAllCalls(with: .stopping)
    }

    /// Takes this member out of Raft. It can no longer confirm its state, so it soon becomes stale.
    func halt(_ reason: String) {
        guard context.lifecycle.isRunning else { return }
        context.lifecycle.haltReason = reason
        effects.append(.setLifecycle(context.lifecycle))
        effects.logCritical("this member has halted", ["reason": reason])
        failAllCalls(with: .halted(reason))
        effects.append(.halt(reason))
    }

    /// Halts this member, and prevents any later start from its data directory.
    func fence(_ reason: String) {
        guard context.lifecycle.isRunning else { return }
        integrity.fence(reason, &effects)
        halt(reason)
    }

    /// Halts this member without ending its process, because another cluster has replaced its own. It rejects all
    /// tokens immediately, under every staleness policy.
    func supersede(_ reason: String) {
        reads.withdrawFreshness(&effects)
        reads.discardFreshnessRequests()
        guard context.lifecycle.isRunning else { return }
        context.lifecycle.haltReason = reason
        context.lifecycle.isSuperseded = true
        effects.append(.setLifecycle(context.lifecycle))
        effects.logCritical("this member has stopped verifying tokens", ["reason": reason])
        failAllCalls(with: .halted(reason))
    }

    // MARK: - Quarantine

    func quarantine(_ cause: String) {
        guard !context.lifecycle.isQuarantined else { return }
        let reason =
            "\(cause); it will replace its log and state automatically once a majority of the other members agree, or you can run 'credence member heal' on it"
        // Freshness goes first. A client that has seen the quarantine must not have a token accepted afterwards.
        reads.withdrawFreshness(&effects)
        context.lifecycle.quarantineReason = reason
        effects.append(.setLifecycle(context.lifecycle))
        effects.logCritical("this member is out of service", ["reason": reason])
        failAllCalls(with: .halted(reason))
        // If this member is the leader, it transfers leadership to any other voter.
        step(.unawaitedTransfer(to: nil))
    }

    func endQuarantine() {
        guard context.lifecycle.isQuarantined else { return }
        context.lifecycle.quarantineReason = nil
        effects.append(.setLifecycle(context.lifecycle))
        reads.discardFreshnessRequests()
        effects.logNotice("this member is back in service", ["index": "\(machine.applied.index)"])
    }

    func heal(_ id: CallID) {
        if let error = Integrity.obstacleToHealing(context) { return effects.answer(id, .healFailed(error)) }
        quarantine("an operator requested that its state be replaced")
        step(.heal)
        effects.answer(id, .done)
    }

    // MARK: - Disk

    /// The state in memory is still intact. A member that has no other voter to heal from therefore keeps serving.
    func stateDamaged(_ reason: String) {
        guard context.lifecycle.isRunning else { return }
        guard context.otherVoters.isEmpty else { return quarantine(reason) }
        effects.logCritical(
            "the state file is damaged; this member is serving from memory and would fail to restart",
            ["reason": reason])
    }

    func diskFull(_ reason: String) {
        context.storageTrouble = reason
        guard context.lifecycle.isRunning else { return }
        effects.logError("cannot write the Raft log", ["reason": reason])
        step(.diskFull(true))
    }

    func diskRecovered() {
        context.storageTrouble = nil
        guard context.lifecycle.isRunning else { return }
        effects.logNotice("the Raft log is writable again")
        step(.diskFull(false))
    }

    func diskFailed(_ reason: String) {
        context.storageTrouble = reason
        halt(reason)
    }
}
