import Raft
import TrustStore

/// Routes the calls of local callers.
extension MemberCore {
    func begin(_ call: MemberCall, _ id: CallID) {
        switch call {
        case .propose(let encoded, let timeout):
            propose(Proposals.Request(call: id, encoded: encoded, timeout: timeout))
        case .waitUntilApplied(let index, let timeout):
            guard admits(id) else { return }
            reads.wait(id, for: index, timeout: timeout, context, &effects)
        case .readBarrier(let timeout):
            guard admits(id) else { return }
            reads.addBarrier(id, timeout: timeout, context, &effects)
            requestBarriers()
        case .waitEverywhere(let index, let limit):
            guard admits(id) else { return }
            propagation.begin(id, index: index, limit: limit, context, &effects)
            updatePropagation()
        case .transferLeadership(let name, let timeout):
            if let input = leadership.beginTransfer(id, to: name, timeout: timeout, context, &effects) { step(input) }
        case .refreshReports:
            if reports.waitForRelay(id, context) { requestRelay() } else { effects.answer(id, .done) }
        case .heal: heal(id)
        }
    }

    func cancel(_ id: CallID) {
        reads.cancel(id, &effects)
        propagation.cancel(id, &effects)
    }

    func failAllCalls(with error: ProposeError) {
        proposals.failAll(with: error, &effects)
        reads.failAll(with: error, &effects)
        leadership.failAll(with: error, &effects)
        propagation.failAll(with: error, &effects)
        resume(afterRelay: reports.endRelayWaits())
    }

    /// Fails the call and returns false if this member is out of service.
    private func admits(_ id: CallID) -> Bool {
        guard let error = context.lifecycle.callError else { return true }
        effects.fail(id, error)
        return false
    }

    // MARK: - Proposals

    var ledger: Proposals.Ledger {
        Proposals.Ledger(state: machine.state, appliedTerm: machine.applied.position.term, clock: timekeeper.clock)
    }

    private func propose(_ request: Proposals.Request) {
        if let result = proposals.immediateResult(for: request.proposal, in: machine.state, context) {
            return effects.answer(request.call, result)
        }
        // The error for a missing feature level names the members that are behind, so a replica needs their reports.
        let lacksFeatureLevel = !request.proposal.change.isKnown(at: context.servedFeatureLevel)
        if lacksFeatureLevel, reports.waitForRelay(request.call, context) {
            proposals.park(request)
            requestRelay()
        } else {
            checkAndBegin(request)
        }
    }

    private func checkAndBegin(_ request: Proposals.Request) {
        guard admits(request.call) else { return }
        if let error = reports.table.featureLevelError(for: request.proposal.change, context) {
            return effects.fail(request.call, error)
        }
        proposals.begin(request, ledger, context, &effects)
    }

    func proposeAsLeader(_ change: any Change, _ id: RequestID) {
        let proposal = TrustStore.Proposal(
            requestID: id, proposedAfter: context.appliedIndex, actor: .system, change: change)
        // As with a change of the voters, no caller waits. The origin `configuration` drops a rejection.
        proposals.accept(proposal.encode(), from: .configuration, ledger, context, &effects)
    }

    func proposeBatch() {
        if let batch = proposals.takeBatch(&effects) { step(batch) }
    }

    // MARK: - Waiting for peers

    /// Retries everything that waits for a leader or for a connection to it.
    func retry() {
        guard context.lifecycle.isRunning else { return }
        if proposals.hasCallers { proposals.retry(ledger, context, &effects) }
        requestBarriers()
        guard let request = reads.takeFreshnessRequest(context) else { return }
        reports.willRequestFreshness(every: request.period, context)
        step(.readIndex(id: request.id))
    }

    private func requestBarriers() {
        if let id = reads.takeBarrierRequest(context) { step(.readIndex(id: id)) }
    }

    func updatePropagation() {
        for replica in propagation.update(reports.table, context, &effects) {
            sendReport(to: [replica])
            relayReports(to: replica)
        }
    }

    func requestRelay() {
        resume(afterRelay: reports.requestRelay(forPropagation: propagation.isWaiting, context, &effects))
    }

    /// Continues the calls that waited for relayed reports.
    func resume(afterRelay calls: [CallID]) {
        for id in calls {
            if let request = proposals.unpark(id) { checkAndBegin(request) } else { effects.answer(id, .done) }
        }
    }
}
