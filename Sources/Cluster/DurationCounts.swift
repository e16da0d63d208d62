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
