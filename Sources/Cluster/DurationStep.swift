import EventLoop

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
