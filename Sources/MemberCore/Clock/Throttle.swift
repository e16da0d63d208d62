package import Instants

/// For what is looked after at every tick, and done at most once in a period. A pure value.
package struct Throttle: Sendable {
    package let period: Duration
    private let waitsFirst: Bool
    private var last: MonotonicInstant?

    /// - Parameter waitsFirst: the first time is a period after the first question, and not at once.
    package init(_ period: Duration, waitsFirst: Bool = false) {
        self.period = period
        self.waitsFirst = waitsFirst
    }

    /// A yes begins the next period. Periods in which nobody asked are not made up for.
    package mutating func admits(_ now: MonotonicInstant) -> Bool {
        if let last, now - last < period { return false }
        defer { last = now }
        return last != nil || !waitsFirst
    }

    /// As if it had never been asked.
    package mutating func reset() { last = nil }
}
