import Instants
import Raft

/// Limits how often a member without a leader contacts other members (docs/consensus.md §10). A pure value.
struct SearchPace {
    private static let roundPeriod: Duration = .milliseconds(500)
    private static let choicePeriod: Duration = .seconds(5)

    private var nextRound: MonotonicInstant?
    /// When a replica may next choose other replicas to dial. Nil until it finds that it can reach no member.
    private var nextChoice: MonotonicInstant?

    /// Returns true if it is time to request rosters. The first round is one period after the leader was lost.
    mutating func admitsRound(with backoff: BackoffFactor, now: MonotonicInstant) -> Bool {
        if let nextRound, now < nextRound { return false }
        let isFirstCall = nextRound == nil
        nextRound = now + backoff.stretch(Self.roundPeriod)
        return !isFirstCall
    }

    /// Returns true if a replica that cannot reach any member should dial different ones. Replicas start immediately in
    /// a small cluster, and are staggered in a large one.
    mutating func admitsChoice(by member: MemberID, with backoff: BackoffFactor, now: MonotonicInstant) -> Bool {
        let dueAt = nextChoice ?? now + Self.firstChoiceDelay(of: member, with: backoff)
        guard now >= dueAt else {
            nextChoice = dueAt
            return false
        }
        nextChoice = now + backoff.stretch(Self.choicePeriod)
        return true
    }

    /// Spreads the replicas over the stretched period by their IDs.
    private static func firstChoiceDelay(of member: MemberID, with backoff: BackoffFactor) -> Duration {
        guard backoff != .usual else { return .zero }
        let slot = 1 + Int(member.low % UInt64(backoff.factor - 1))
        return choicePeriod * slot
    }

    /// Resets the schedule for the next loss of contact.
    mutating func contactRestored() { nextChoice = nil }
}
