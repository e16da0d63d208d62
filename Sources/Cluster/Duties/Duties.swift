import EventLoop
import Raft
import TrustStore

/// The leader's background duties and their state. To add a duty, define a type and list it here.
struct Duties {
    let term: Term
    /// The collections that have changed since the last round.
    var changed: Set<StateCollection> = []
    private(set) var proposals = ProposalTimes()
    private var duties: [any Duty] = [
        ActivateSigningKeys(), RotateSigningKeys(), SettleSigningKeys(),
        SweepTokens(), ForgetEndedRevocations(), SweepRevocationLists(), FetchRevocationLists(), FetchIssuerKeys(),
        SweepIssuedCertificates(), SignClusterList(), EndOverlap(), RenewCertificates(), FollowFeatureLevel(),
        ForgetReplicas(), SweepBroadRevocations(), ForgetRevokedKeys(), FollowStalenessPolicy(), SweepPeople(),
    ]

    init(term: Term) { self.term = term }

    mutating func perform(_ round: inout Round) {
        changed = []
        for position in duties.indices { duties[position].perform(&round) }
        proposals = round.proposals
    }

    /// Runs the completion handler of a job, and returns the changes to propose.
    mutating func end(_ job: DutyJob, _ completion: DutyJob.End, now: MonotonicInstant) -> [any Change] {
        proposals.endJob(job.name, now: now)
        return completion(&self, now)
    }

    /// Gives the completion handler of an asynchronous job access to the duty that started it.
    mutating func with<Kind: Duty>(_ kind: Kind.Type, _ body: (inout Kind) -> Void) {
        for position in duties.indices {
            guard var duty = duties[position] as? Kind else { continue }
            body(&duty)
            duties[position] = duty
        }
    }
}
