import EventLoop
import HashTreeCollections
import Raft
import TrustStore

extension Node {
    /// Waits until this member has applied `index` (`Credence-Min-Index`).
    func waitUntilApplied(_ index: LogIndex, timeout: Duration) async throws(ProposeError) -> LogIndex {
        try checkRunning()
        guard appliedIndex < index else { return appliedIndex }
        let deadline = MonotonicInstant.now() + timeout
        let key = waiters.reads.makeKey()
        return try await cancellable { waiter in
            // It may have come while this began to wait.
            guard appliedIndex < index else { return waiter(.success(appliedIndex)) }
            waiters.indexes.add(index, key: key, until: deadline, waiter)
        } onCancel: {
            $0.waiters.indexes.cancel(key)
        }
    }

    /// Asks the leader's ReadIndex and waits until it is applied here: what is read afterwards holds
    /// every change acknowledged before this call (thesis §6.4).
    func readBarrier(timeout: Duration) async throws(ProposeError) -> LogIndex {
        try checkRunning()
        let deadline = MonotonicInstant.now() + timeout
        let key = waiters.reads.makeKey()
        return try await cancellable { waiter in
            waiters.reads.add(key: key, deadline: deadline, waiter)
            askBarriers(now: .now())
        } onCancel: {
            $0.waiters.reads.cancel(key)
        }
    }

    /// Waits until a change that was acknowledged just now holds on every member: each has applied it,
    /// or could not vouch without it any more. At the latest that is `max_staleness` from now, by a
    /// clock that may run fast by its error bound. Of a member that may vouch for longer, by its policy or because it
    /// has not heard of a new one, that is not known then.
    func untilEverywhere(_ index: LogIndex) async throws(ProposeError) -> [MemberEffect] {
        try checkRunning()
        let bound = state.settings.maxStalenessMilliseconds
        let until = MonotonicInstant.now() + Self.certainlyStale(after: bound)
        let key = waiters.reads.makeKey()
        return try await cancellable { waiter in
            waiters.effects.add(index, key: key, until: until, waiter)
            settleEffects(now: .now())
        } onCancel: {
            $0.waiters.effects.cancel(key)
        }
    }

    /// How long by this member's clock until a bound, in milliseconds, has passed by everybody's: clocks' rates differ, and answers take time.
    static func certainlyStale(after bound: Int64) -> Duration { .milliseconds(bound + bound / 100 + 50) }

    func settleEffects(now: MonotonicInstant) {
        waiters.effects.settle(now: now) { effectProgress(now: now) }
        inquire()
    }

    func effectProgress(now: MonotonicInstant) -> [EffectWaiters.Progress] {
        let refuses = state.settings.stalenessPolicy == .refuse
        let since = state.cluster?.freshnessSince ?? .zero
        return state.members.values.map { member in
            let index =
                member.id == identity.id ? appliedIndex : news.latest(of: member.id)?.report.appliedIndex ?? .zero
            return EffectWaiters.Progress(
                member: member.name, index: index, refusesWhenStale: refuses && index >= since)
        }.sorted { $0.member < $1.member } + removals.thatMayAcceptTokens(state, now: now)
    }

    /// A wait that ends early when the task that waits is cancelled, because its caller hung up.
    private func cancellable<Value: Sendable>(
        _ wait: (@escaping (Result<Value, ProposeError>) -> Void) -> Void,
        onCancel: @escaping @Sendable (isolated Node) -> Void
    ) async throws(ProposeError) -> Value {
        let answer = await withTaskCancellationHandler {
            await withCheckedContinuation(isolation: self) { continuation in wait { continuation.resume(returning: $0) }
            }
        } onCancel: {
            // Later, on the loop: also when the task was cancelled before it began to wait.
            loop.execute { [weak self] in self?.assumeIsolated { onCancel($0) } }
        }
        return try answer.get()
    }

    /// Barriers that arrive together, or while a question is out, share one question.
    func askBarriers(now: MonotonicInstant) {
        guard core.leader != nil, let id = waiters.reads.takeQuestion(now: now) else { return }
        step(.readIndex(id: id))
    }

    func confirmed(_ read: ConfirmedRead) {
        waiters.reads.confirm(read)
        settleReads()
    }

    func failedRead(_ id: UInt64) {
        waiters.reads.failed(id)
    }

    func settleReads() {
        let proof = waiters.reads.takeProof(applied: appliedIndex)
        if let proof, quarantine == nil {
            if let before = box.view.proven.instant { staleness.addAlone(.now() - before) }
            box.view.proven.advance(to: proof)
        }
        waiters.reads.answerBarriers(applied: appliedIndex)
    }

    /// Between two questions about freshness. A tenth of the bound: twice the rate the promise needs, so that one lost question
    /// changes nothing. A replica asks a little less often, since there may be hundreds, until two were not answered: then it
    /// asks at every turn, so that it vouches again as soon as it can.
    ///
    /// - Parameters:
    ///   - bound: `max_staleness`, in milliseconds.
    ///   - age: of the state, in milliseconds; nil when it was never proven current.
    static func freshnessPeriod(bound: Int64, age: Int64?, isReplica: Bool) -> Duration {
        guard isReplica else { return .milliseconds(bound / 10) }
        let usual = min(.milliseconds(bound / 6), distantReportPeriod)
        guard let age, .milliseconds(age) * 2 <= usual * 5 else { return usual / 5 }
        return usual
    }

    func keepFresh(now: MonotonicInstant) {
        let age = box.view.freshness(now: now).ageMilliseconds
        let period = Self.freshnessPeriod(
            bound: box.view.freshnessRule.maxStalenessMilliseconds, age: age, isReplica: isReplica)
        if let last = waiters.reads.lastFreshnessAskedAt, now - last < period { return }
        guard core.leader != nil, quarantine == nil else { return }
        if isReplica, period == Self.distantReportPeriod { reportTimes.accompanyQuestion() }
        step(.readIndex(id: waiters.reads.askFreshness(at: now)))
    }
}
