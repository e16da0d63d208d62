package import Instants

/// Limits an action that is considered at every tick to once per period. A pure value.
package struct Throttle: Sendable {
    package let period: Duration
    private let waitsFirst: Bool
    private var periodStart: MonotonicInstant?

    /// - Parameter waitsFirst: If true, the first action is admitted one period after the first call, not immediately.
    package init(_ period: Duration, waitsFirst: Bool = false) {
        self.period = period
        self.waitsFirst = waitsFirst
    }

    /// Starts the next period when it returns true. Missed periods do not accumulate.
    package mutating func admits(_ now: MonotonicInstant) -> Bool {
        guard let periodStart else {
            self.periodStart = now
            return !waitsFirst
        }
        guard now - periodStart >= period else { return false }
        self.periodStart = now
        return true
    }

    /// Restores the initial state.
    package mutating func reset() { periodStart = nil }
}
