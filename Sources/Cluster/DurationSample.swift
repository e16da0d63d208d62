/// A snapshot of `DurationCounts`, or the difference between two snapshots.
package struct DurationSample: Sendable, Equatable {
    /// The count in each bucket of `DurationStep`.
    private var steps: [UInt64]
    /// The sum of all durations.
    package private(set) var microseconds: UInt64

    package static let zero = DurationSample(steps: Array(repeating: 0, count: DurationStep.count), microseconds: 0)

    init(steps: [UInt64], microseconds: UInt64) {
        self.steps = steps
        self.microseconds = microseconds
    }

    package var count: UInt64 { steps.reduce(0, &+) }

    /// Returns the quantile in microseconds, rounded up to its bucket's bound, or nil if the sample is empty.
    package func quantile(_ share: Double) -> UInt64? {
        let count = count
        guard count > 0 else { return nil }
        let wanted = max(1, UInt64((Double(count) * share).rounded(.up)))
        var seen: UInt64 = 0
        for (step, number) in steps.enumerated() {
            seen += number
            if seen >= wanted { return DurationStep.end(step) }
        }
        return nil
    }

    /// The cumulative counts of durations below 8, 16, 32 ... microseconds, up to about 8 s.
    package var doublings: [(microseconds: UInt64, count: UInt64)] {
        (3...23).map { exponent in
            let limit = UInt64(1) << exponent
            return (microseconds: limit, count: count(below: limit))
        }
    }

    private func count(below microseconds: UInt64) -> UInt64 {
        var total: UInt64 = 0
        for (step, number) in steps.enumerated() {
            guard DurationStep.end(step) <= microseconds else { break }
            total += number
        }
        return total
    }

    package static func + (first: DurationSample, second: DurationSample) -> DurationSample {
        DurationSample(
            steps: zip(first.steps, second.steps).map(&+), microseconds: first.microseconds &+ second.microseconds)
    }

    package static func - (later: DurationSample, earlier: DurationSample) -> DurationSample {
        DurationSample(
            steps: zip(later.steps, earlier.steps).map(&-), microseconds: later.microseconds &- earlier.microseconds)
    }
}
