import Crypto
import EventLoop
import HashTreeCollections
import Raft
import TrustStore

/// Runs the leader's duties when the core asks for a round. It is confined to the cluster loop.
struct DutyRunner {
    /// The duties of the current term, or nil while this member is not the leader.
    private var duties: Duties?

    mutating func noteChanges(to collections: Set<StateCollection>) { duties?.changed.formUnion(collections) }

    /// Returns the changes to propose and the jobs to start.
    mutating func performRound(_ inputs: DutyInputs, _ shared: SharedMemberState) -> (
        changes: [any Change], jobs: [DutyJob]
    ) {
        var current = duties.take().flatMap { $0.term == inputs.term ? $0 : nil } ?? Duties(term: inputs.term)
        var round = Round(
            state: shared.view.state, changed: current.changed, identity: shared.identity, logger: shared.logger,
            now: inputs.now,
            time: shared.time.roughSeconds, mayForget: inputs.mayForget, applied: inputs.applied,
            heardAt: inputs.reportedAt,
            commonFeatureLevel: inputs.commonFeatureLevel, proposals: current.proposals)
        if let record = inputs.memberToRemove.flatMap({ round.state.members[$0] }) {
            // The removal is remembered for as long as the member's certificate is valid.
            let expiresAt = (try? Certificate(der: record.certificate))?.notAfterAt ?? round.logTime
            round.propose(RemoveMember(record.id, keepUntil: max(0, expiresAt)))
        }
        round.forget(inputs.stoppedVerifiers, haveStopped: true)
        current.perform(&round)
        duties = current
        return (round.changes, round.jobs)
    }

    /// Returns the changes that a finished job proposes. An job of an earlier term is ignored.
    mutating func finish(_ job: DutyJob, _ end: DutyJob.End, begunIn term: Term) -> [any Change] {
        guard duties?.term == term else { return [] }
        return duties?.end(job, end, now: .now()) ?? []
    }

    mutating func stop(_ fetches: Fetches) {
        duties = nil
        fetches.clearListSchedule()
    }
}
