import Instants
import Raft

/// How often a member that finds no leader turns to others (docs/consensus.md §10). A pure value.
struct SearchPace {
    private static let roundPeriod: Duration = .milliseconds(500)
    private static let choicePeriod: Duration = .seconds(5)

    private var nextRound, nextChoice: MonotonicInstant?

    /// Whether to ask who the members are. The first time is a period after the leader was missed.
    mutating func admitsRound(with backoff: BackoffFactor, now: MonotonicInstant) -> Bool {
        if let nextRound, now < nextRound { return false }
        return exchange(&nextRound, with: now + backoff.stretch(Self.roundPeriod)) != nil
    }

    /// Whether a replica that hears nobody is to dial other guides. A few begin at once, many one after the other.
    mutating func admitsChoice(by member: MemberID, with backoff: BackoffFactor, now: MonotonicInstant) -> Bool {
        let place = backoff == .usual ? 0 : 1 + Int(member.low % UInt64(backoff.factor - 1))
        let turn = nextChoice ?? now + Self.choicePeriod * place
        nextChoice = now < turn ? turn : now + backoff.stretch(Self.choicePeriod)
        return now >= turn
    }

    /// The next silence is a new one.
    mutating func heardSomebody() { nextChoice = nil }
}
