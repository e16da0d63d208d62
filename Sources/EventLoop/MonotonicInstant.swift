internal import CUV
internal import Glibc
@_exported public import Instants

extension MonotonicInstant {
    package static func now() -> MonotonicInstant {
        MonotonicInstant(nanoseconds: clockNanoseconds(CLOCK_BOOTTIME))
    }
}

/// The time of day, which an operator or NTP may move in either direction. Never compare two
/// readings to measure an age; that is what ``MonotonicInstant`` is for.
package enum WallClock {
    /// Unix time in seconds.
    package static func nowSeconds() -> Int64 {
        Int64(clockNanoseconds(CLOCK_REALTIME) / 1_000_000_000)
    }

    /// Unix time in seconds, a few milliseconds late at most: for what is only told, at a quarter of the cost.
    package static func nowSecondsRoughly() -> Int64 {
        Int64(clockNanoseconds(CLOCK_REALTIME_COARSE) / 1_000_000_000)
    }

    /// Unix time in milliseconds.
    package static func nowMilliseconds() -> Int64 {
        Int64(clockNanoseconds(CLOCK_REALTIME) / 1_000_000)
    }
}

private func clockNanoseconds(_ clock: clockid_t) -> UInt64 {
    var (seconds, nanoseconds): (Int64, Int64) = (0, 0)
    let status = unsafe credence_read_clock(clock, &seconds, &nanoseconds)
    precondition(status == 0, "every Linux this runs on has these clocks")
    // A wall clock set before 1970 reads as 1970: times below zero mean nothing to us.
    guard seconds >= 0 else { return 0 }
    return UInt64(seconds) * 1_000_000_000 + UInt64(nanoseconds)
}

extension Duration {
    /// Whole milliseconds, rounded up so that a wait is never shorter than asked; zero when negative.
    var millisecondsRoundedUp: UInt64 {
        let nanoseconds = UInt64(max(0, nanosecondsClamped))
        return nanoseconds / 1_000_000 + (nanoseconds % 1_000_000 == 0 ? 0 : 1)
    }
}
