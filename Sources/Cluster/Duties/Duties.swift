import EventLoop
import Raft
import TrustStore

/// All that a leader does by itself, and what it remembers of it. A new duty is a type of its own and a line here.
struct Duties {
    let term: Term
    /// Since the last round.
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

    mutating func end(_ errand: Errand, _ end: Errand.End, now: MonotonicInstant) -> [any Change] {
        proposals.endErrand(errand.name, now: now)
        return end(&self, now)
    }

    /// For the end of an errand.
    mutating func with<Kind: Duty>(_ kind: Kind.Type, _ body: (inout Kind) -> Void) {
        for position in duties.indices {
            guard var duty = duties[position] as? Kind else { continue }
            body(&duty)
            duties[position] = duty
        }
    }
}
