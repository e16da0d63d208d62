import EventLoop

/// Histogram buckets in microseconds. Each value below 4 has its own bucket. Above that there are four buckets per
/// power of two, so a reported duration is accurate to 25%.
enum DurationStep {
    static let count = 100

    static func microseconds(_ duration: Duration) -> UInt64 { UInt64(max(0, duration.nanosecondsClamped)) / 1_000 }

    /// Returns the bucket for a duration in microseconds. The last bucket also takes all longer durations.
    static func of(_ length: UInt64) -> Int {
        guard length >= 4 else { return Int(length) }
        // The highest set bit selects the power of two, and the two bits below it select one of its four buckets.
        let exponent = 63 - length.leadingZeroBitCount
        let quarter = Int(length >> (exponent - 2)) & 0b11
        return min(count - 1, (exponent - 1) * 4 + quarter)
    }

    /// Returns the exclusive upper bound of a bucket.
    static func end(_ step: Int) -> UInt64 {
        guard step >= 4 else { return UInt64(step) + 1 }
        let exponent = step / 4 + 1
        let quarter = step % 4
        // The bucket starts at 4 + quarter, in units of a quarter of the power of two, and is one unit wide.
        return UInt64(4 + quarter + 1) << (exponent - 2)
    }
}
