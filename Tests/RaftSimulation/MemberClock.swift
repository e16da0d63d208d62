/// A member's own clock: it runs a little fast or slow.
struct MemberClock {
    private let errorPerMillion: Int
    private var ticksOwed = 0

    init(errorPerMillion: Int) { self.errorPerMillion = errorPerMillion }

    /// How many of its own ticks pass in a true one.
    mutating func ticks() -> Int {
        ticksOwed += 1_000_000 + errorPerMillion
        let ticks = ticksOwed / 1_000_000
        ticksOwed -= ticks * 1_000_000
        return ticks
    }
}
