/// A reading of this machine's CLOCK_BOOTTIME. It has no meaning on another machine.
///
/// That clock is never set back, and it advances while the machine is suspended. An age that is measured with it is
/// therefore never too small.
package struct MonotonicInstant: Comparable, Hashable, Sendable {
    /// The time since boot.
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
        if shift < 0 {
            let (earlier, overflow) = nanoseconds.subtractingReportingOverflow(shift.magnitude)
            return MonotonicInstant(nanoseconds: overflow ? 0 : earlier)
        }
        let (later, overflow) = nanoseconds.addingReportingOverflow(shift.magnitude)
        return MonotonicInstant(nanoseconds: overflow ? .max : later)
    }

    /// The time from `earlier` to `later`. It is negative if they are in the opposite order.
    package static func - (later: MonotonicInstant, earlier: MonotonicInstant) -> Duration {
        let nanoseconds: Int64 =
            if later >= earlier {
                Int64(clamping: later.nanoseconds - earlier.nanoseconds)
            } else {
                -Int64(clamping: earlier.nanoseconds - later.nanoseconds)
            }
        return Duration(attoseconds: Int128(nanoseconds) * 1_000_000_000)
    }
}

extension Duration {
    /// The duration in whole nanoseconds, clamped to ±292 years. It is never `Int64.min`, so it can be negated.
    package var nanosecondsClamped: Int64 {
        // A request would otherwise need three 128-bit divisions. 10⁹ is 2⁹ × 5⁹, so a shift by 9 bits and a 64-bit
        // division by 5⁹ give the same result for durations of up to two hours.
        if let shifted = UInt64(exactly: self.attoseconds >> 9) { return Int64(shifted / 1_953_125) }
        let (seconds, attoseconds) = components
        let limit: Int64 = seconds < 0 ? -.max : .max
        let (product, productOverflows) = seconds.multipliedReportingOverflow(by: 1_000_000_000)
        if productOverflows { return limit }
        let (sum, sumOverflows) = product.addingReportingOverflow(attoseconds / 1_000_000_000)
        if sumOverflows { return limit }
        return max(sum, -.max)
    }
}
