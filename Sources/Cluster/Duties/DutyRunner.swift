import Crypto
import EventLoop
import HashTreeCollections
import Raft
import TrustStore

/// Runs the leader's duties when the core asks for a round. It is confined to the cluster loop.
struct DutyRunner {
    /// What the driver must do after a round.
    struct Outcome {
        /// The changes to propose.
        let changes: [any Change]
        /// The jobs to start.
        let jobs: [DutyJob]
    }

    /// The duties of the current term, or nil while this member is not the leader.
    private var duties: Duties?

    mutating func noteChanges(to collections: Set<StateCollection>) { duties?.changed.formUnion(collections) }

    mutating func performRound(_ inputs: DutyInputs, _ shared: SharedMemberState) -> Outcome {
        var current: Duties = takeDuties(of: inputs.term)
        var round = Round(
            state: shared.view.state, changed: current.changed, identity: shared.identity, logger: shared.logger,
            now: inputs.now, time: shared.time.roughSeconds, mayForget: inputs.mayForget, applied: inputs.applied,
            heardAt: inputs.reportedAt, commonFeatureLevel: inputs.commonFeatureLevel, proposals: current.proposals)
        if let id = inputs.memberToRemove, let record = round.state.members[id] {
            // The removal is remembered for as long as the member's certificate is valid.
            let expiresAt = (try? Certificate(der: record.certificate))?.notAfterAt ?? round.logTime
            round.propose(
                RemoveMember(record.id, keepUntil: max(0, expiresAt), appliedIndex: inputs.applied[id], in: round.state)
            )
        }
        round.forget(inputs.stoppedVerifiers, haveStopped: true)
        current.perform(&round)
        duties = current
        return Outcome(changes: round.changes, jobs: round.jobs)
    }

    /// Moves the duties out of this value, so that changing them does not copy them. Each term starts with new duties.
    private mutating func takeDuties(of term: Term) -> Duties {
        guard let stored = duties.take(), stored.term == term else { return Duties(term: term) }
        return stored
    }

    /// Returns the changes that a finished job proposes. A job of an earlier term is ignored.
    mutating func finish(_ job: DutyJob, _ end: DutyJob.End, begunIn term: Term) -> [any Change] {
        guard duties?.term == term else { return [] }
        return duties?.end(job, end, now: .now()) ?? []
    }

    mutating func stop(_ fetches: Fetches) {
        duties = nil
        fetches.clearListSchedule()
    }
}
