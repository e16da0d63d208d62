import EventLoop
import HashTreeCollections
import TrustStore

// Duties that delete unusable records from the state.

/// Deletes expired join and enrollment tokens so that they do not accumulate. They are rejected even without the sweep.
struct SweepTokens: Duty {
    /// The delay lets a caller that redeems a token late get "expired" instead of "unknown".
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

/// Deletes abandoned CRL imports, which take up space.
struct SweepRevocationLists: Duty {
    /// Longer than any pause in a running import.
    private static let pendingSeconds: Int64 = 600

    mutating func perform(_ round: inout Round) {
        for list in round.state.revocationLists.values
        where list.state == .uploading && list.changedAt + Self.pendingSeconds < round.logTime {
            round.propose(RemoveRevocationList(id: list.id), once: "drop list \(list.id)")
        }
    }
}

/// Deletes the records of issued certificates that have expired.
struct SweepIssuedCertificates: Duty {
    private var sweeps = Throttle(.seconds(60))

    mutating func perform(_ round: inout Round) {
        guard round.mayForget, sweeps.admits(round.now) else { return }
        let hasForgettable = round.state.forgettableCertificates(at: round.logTime).makeIterator().next() != nil
        if hasForgettable {
            round.propose(ForgetIssuedCertificates())
        }
    }
}

/// Deletes the records of people who no longer sign in.
struct SweepPeople: Duty {
    private var sweeps: Throttle = Throttle(.seconds(60))

    mutating func perform(_ round: inout Round) {
        guard round.mayForget, sweeps.admits(round.now) else { return }
        if round.state.forgettablePeople(at: round.logTime).contains(where: { _ in true }) {
            round.propose(ForgetPeople())
        }
    }
}
