import EventLoop
import Synchronization

/// A cumulative histogram of durations, with exponentially growing buckets. Any thread may read it. Use either `add` or
/// `addAlone` on an instance, never both.
package final class DurationCounts: Sendable {
    private let steps = InlineArray<100, Atomic<UInt64>> { _ in Atomic(0) }
    private let microseconds = Atomic<UInt64>(0)

    package init() {}

    /// Safe to call from any thread.
    package func add(_ duration: Duration) {
        let length = DurationStep.microseconds(duration)
        steps[DurationStep.of(length)].wrappingAdd(1, ordering: .relaxed)
        microseconds.wrappingAdd(length, ordering: .relaxed)
    }

    /// For a histogram with a single writer thread. Avoids the cost of atomic read-modify-write operations.
    package func addAlone(_ duration: Duration) {
        let length = DurationStep.microseconds(duration)
        let step = DurationStep.of(length)
        steps[step].store(steps[step].load(ordering: .relaxed) &+ 1, ordering: .relaxed)
        microseconds.store(microseconds.load(ordering: .relaxed) &+ length, ordering: .relaxed)
    }

    package var sample: DurationSample {
        DurationSample(
            steps: steps.indices.map { steps[$0].load(ordering: .relaxed) },
            microseconds: microseconds.load(ordering: .relaxed))
    }
}

/// Histogram buckets in microseconds. Each value below 4 has its own bucket. Above that there are four buckets per
/// power of two, so a reported duration is accurate to 25%.
enum DurationStep {
    static let count = 100

    static func microseconds(_ duration: Duration) -> UInt64 { UInt64(max(0, duration.nanosecondsClamped)) / 1_000 }

    static func of(_ length: UInt64) -> Int {
        guard length >= 4 else { return Int(length) }
        let doubling = 63 - length.leadingZeroBitCount
        return min(count - 1, (doubling - 1) * 4 + Int(length >> (doubling - 2)) & 3)
    }

    /// Returns the exclusive upper bound of a bucket.
    static func end(_ step: Int) -> UInt64 {
        step < 4 ? UInt64(step) + 1 : UInt64(step % 4 + 5) << (step / 4 - 1)
    }
}

/// A snapshot of `DurationCounts`, or the difference between two snapshots.
package struct DurationSample: Sendable, Equatable {
    private var steps: [UInt64]
    package private(set) var microseconds: UInt64

    package static let zero = DurationSample(steps: Array(repeating: 0, count: DurationStep.count), microseconds: 0)

    fileprivate init(steps: [UInt64], microseconds: UInt64) {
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
        (3...23).map { doubling in
            let end = UInt64(1) << doubling
            return (end, steps.enumerated().prefix { DurationStep.end($0.offset) <= end }.reduce(0) { $0 + $1.element })
        }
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
