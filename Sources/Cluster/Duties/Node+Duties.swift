import EventLoop
import HashTreeCollections
import Logging
import Raft
import Storage
import Synchronization
import TrustStore

extension Node {
    static let system = TrustStore.Actor(id: "cluster", method: "member", address: nil)

    func performDuties(now: MonotonicInstant) {
        guard core.role == .leader else {
            if duties != nil { listBook.withLock { $0.unschedule() } }
            duties = nil
            return
        }
        var duties = self.duties.flatMap { $0.term == core.term ? $0 : nil } ?? Duties(since: now, term: core.term)
        defer { self.duties = duties }
        // Before its own first entry is applied a leader does not know what the one before it has begun.
        guard duties.isDue(now: now), applied.position.term == core.term else { return }
        reconcileMembers(&duties, now: now)
        var round = Round(
            state: state, changed: duties.changed, identity: identity, logger: logger, now: now,
            time: time.roughSeconds, mayForget: mayForget,
            applied: news.reports.mapValues(\.report.appliedIndex), heardAt: news.reports.mapValues(\.at),
            commonFeatureLevel: state.featureLevel < TrustState.featureLevel
                ? commonFeatureLevel(now: now) : state.featureLevel,
            proposals: duties.proposals)
        duties.perform(&round)
        round.changes.forEach(proposeAsLeader)
        for errand in round.errands {
            Task { [weak self, term = core.term] in
                guard let self else { return }
                await ended(errand, await errand.work(self), begunIn: term)
            }
        }
    }

    private func ended(_ errand: Errand, _ end: Errand.End, begunIn term: Term) {
        guard core.role == .leader, duties?.term == term else { return }
        duties?.end(errand, end, now: .now()).forEach(proposeAsLeader)
    }

    func proposeAsLeader(_ body: any Change) {
        let proposal = TrustStore.Proposal(
            requestID: .random(), proposedAfter: appliedIndex, actor: Self.system, change: body)
        accept(proposal.encode(), from: .configuration)
    }
}
