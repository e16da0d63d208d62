import Instants
import Raft

/// Limits how often a member without a leader contacts other members (docs/consensus.md §10). A pure value.
struct SearchPace {
    private static let roundPeriod: Duration = .milliseconds(500)
    private static let choicePeriod: Duration = .seconds(5)

    private var nextRound, nextChoice: MonotonicInstant?

    /// Returns true if it is time to request rosters. The first round is one period after the leader was lost.
    mutating func admitsRound(with backoff: BackoffFactor, now: MonotonicInstant) -> Bool {
        if let nextRound, now < nextRound { return false }
        return exchange(&nextRound, with: now + backoff.stretch(Self.roundPeriod)) != nil
    }

    /// Returns true if a replica that cannot reach any member should dial different ones. Replicas start immediately in
    /// a small cluster, and are staggered in a large one.
    mutating func admitsChoice(by member: MemberID, with backoff: BackoffFactor, now: MonotonicInstant) -> Bool {
        let place = backoff == .usual ? 0 : 1 + Int(member.low % UInt64(backoff.factor - 1))
        let turn = nextChoice ?? now + Self.choicePeriod * place
        nextChoice = now < turn ? turn : now + backoff.stretch(Self.choicePeriod)
        return now >= turn
    }

    /// Resets the schedule for the next loss of contact.
    mutating func heardSomebody() { nextChoice = nil }
}
