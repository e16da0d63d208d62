internal import Glibc

/// The calendar of the C library, in UTC.
package enum UTCTime {
    private static let textBytesMax: Int = 64

    /// Returns Unix seconds. A value beyond its range, such as February 30, continues into the next unit.
    package static func seconds(year: Int64, month: Int64, day: Int64, hour: Int64, minute: Int64, second: Int64)
        -> Int64
    {
        var parts = unsafe tm()
        unsafe parts.tm_year = Int32(clamping: year - 1900)
        unsafe parts.tm_mon = Int32(clamping: month - 1)
        unsafe parts.tm_mday = Int32(clamping: day)
        return Int64(unsafe timegm(&parts)) + (hour * 60 + minute) * 60 + second
    }

    /// A time before 1970 or after the year 9999 is clamped to that range.
    ///
    /// - Parameter format: For `strftime`. The process never leaves the C locale.
    package static func text(_ seconds: Int64, format: String) -> String {
        var time = time_t(min(max(seconds, 0), RFC3339.secondsMax))
        var parts = unsafe tm()
        unsafe gmtime_r(&time, &parts)
        return unsafe String(unsafeUninitializedCapacity: textBytesMax) { buffer in
            unsafe buffer.withMemoryRebound(to: CChar.self) { characters in
                unsafe characters.baseAddress.map { unsafe strftime($0, characters.count, format, &parts) } ?? 0
            }
        }
    }
}
