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
        ForgetReplicas(), SweepBroadRevocations(),
    ]

    init(term: Term) { self.term = term }

    mutating func perform(_ round: inout Round) {
        changed = []
        for position in duties.indices { duties[position].perform(&round) }
        proposals = round.proposals
    }

    mutating func end(_ job: DutyJob, _ end: DutyJob.End, now: MonotonicInstant) -> [any Change] {
        proposals.endJob(job.name, now: now)
        return end(&self, now)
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
