/// A point on this machine's CLOCK_BOOTTIME: never set back, and it counts the time the machine
/// was suspended, so an age measured with it is never too small. Means nothing on another machine.
package struct MonotonicInstant: Comparable, Hashable, Sendable {
    /// Since boot.
    package let nanoseconds: UInt64

    package init(nanoseconds: UInt64) {
        self.nanoseconds = nanoseconds
    }

    package static func < (earlier: MonotonicInstant, later: MonotonicInstant) -> Bool {
        earlier.nanoseconds < later.nanoseconds
    }

    /// Saturates at both ends instead of trapping, because durations come from configuration and tokens.
    package static func + (instant: MonotonicInstant, duration: Duration) -> MonotonicInstant {
        instant.shifted(by: duration.nanosecondsClamped)
    }

    package static func - (instant: MonotonicInstant, duration: Duration) -> MonotonicInstant {
        instant.shifted(by: -duration.nanosecondsClamped)
    }

    private func shifted(by shift: Int64) -> MonotonicInstant {
        let (moved, overflow) =
            shift < 0
            ? nanoseconds.subtractingReportingOverflow(shift.magnitude)
            : nanoseconds.addingReportingOverflow(shift.magnitude)
        return MonotonicInstant(nanoseconds: overflow ? (shift < 0 ? 0 : .max) : moved)
    }

    /// How long after `earlier` this instant is; negative when it is before.
    package static func - (later: MonotonicInstant, earlier: MonotonicInstant) -> Duration {
        let nanoseconds =
            later >= earlier
            ? Int64(clamping: later.nanoseconds - earlier.nanoseconds)
            : -Int64(clamping: earlier.nanoseconds - later.nanoseconds)
        return Duration(attoseconds: Int128(nanoseconds) * 1_000_000_000)
    }
}

extension Duration {
    /// Whole nanoseconds, at most ±292 years; never `Int64.min`, so it can be negated.
    package var nanosecondsClamped: Int64 {
        // Up to two hours without dividing 128 bits, which a request would do three times: 10⁹ is 2⁹ × 5⁹.
        if let short = UInt64(exactly: self.attoseconds >> 9) { return Int64(short / 1_953_125) }
        let (seconds, attoseconds) = components
        let (scaled, overflow) = seconds.multipliedReportingOverflow(by: 1_000_000_000)
        if overflow { return seconds < 0 ? -.max : .max }
        let (sum, overflowed) = scaled.addingReportingOverflow(attoseconds / 1_000_000_000)
        return overflowed ? (seconds < 0 ? -.max : .max) : max(sum, -.max)
    }
}
