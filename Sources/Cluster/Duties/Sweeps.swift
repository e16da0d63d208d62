import EventLoop
import HashTreeCollections
import TrustStore

// What nobody could use any more is taken out of the state.

/// Expired tokens are refused by their time; the sweep only keeps them from piling up.
struct SweepTokens: Duty {
    /// So that a late redeemer is told "expired" rather than "unknown".
    private static let delaySeconds: Int64 = 60

    mutating func perform(_ round: inout Round) {
        let limit = round.time - Self.delaySeconds
        for token in round.state.joinTokens.values where token.expiresAt < limit {
            round.propose(RemoveJoinToken(id: token.id), once: "sweep \(token.id)")
        }
        for token in round.state.addTokens.values where token.isExpired(at: limit) {
            round.propose(RemoveAddToken(id: token.id), once: "sweep \(token.id)")
        }
    }
}

/// An import of a CRL that nobody goes on with takes room.
struct SweepRevocationLists: Duty {
    /// Longer than any import stands still.
    private static let pendingSeconds: Int64 = 600

    mutating func perform(_ round: inout Round) {
        for list in round.state.revocationLists.values
        where !list.isInForce && list.changedAt + Self.pendingSeconds < round.logTime {
            round.propose(RemoveRevocationList(id: list.id), once: "drop list \(list.id)")
        }
    }
}

/// The records of issued certificates that are over.
struct SweepIssuedCertificates: Duty {
    private var sweeps = Throttle(.seconds(60))

    mutating func perform(_ round: inout Round) {
        guard round.mayForget, sweeps.admits(round.now) else { return }
        let time = round.logTime
        if round.state.forgettableCertificates(at: time).makeIterator().next() != nil {
            round.propose(ForgetIssuedCertificates())
        }
    }
}
