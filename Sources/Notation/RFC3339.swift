/// Converts between Unix seconds and RFC 3339 timestamps in UTC.
package enum RFC3339 {
    /// 9999-12-31T23:59:59Z, the last instant that RFC 3339 can write.
    package static let secondsMax: Int64 = 253_402_300_799

    /// A time before 1970 or after `secondsMax` is clamped to that range.
    package static func text(_ seconds: Int64) -> String { UTCTime.text(seconds, format: "%FT%TZ") }

    /// Includes three fractional digits.
    package static func exactText(milliseconds: Int64) -> String {
        let fraction: Substring = String(1_000 + max(milliseconds, 0) % 1_000).dropFirst()
        return UTCTime.text(milliseconds / 1_000, format: "%FT%T.") + fraction + "Z"
    }

    /// Parses `YYYY-MM-DDTHH:MM:SS[.fraction]Z`, and drops the fraction. Returns nil for any other input, and for a time
    /// before 1970.
    package static func seconds(_ text: String) -> Int64? {
        let bytes = Array(text.utf8)
        guard bytes.count >= 20, bytes.count <= 30, bytes.last == UInt8(ascii: "Z") else { return nil }
        guard hasSeparators(bytes), isFraction(bytes[19..<(bytes.count - 1)]) else { return nil }
        guard let year = digits(bytes[0..<4]), let month = digits(bytes[5..<7]), let day = digits(bytes[8..<10]),
            let hour = digits(bytes[11..<13]), let minute = digits(bytes[14..<16]), let second = digits(bytes[17..<19])
        else { return nil }
        let seconds: Int64 = UTCTime.seconds(
            year: year, month: month, day: day, hour: hour, minute: minute, second: second)
        // A time that does not exist, such as February 30, comes back as a different one.
        return Self.text(seconds).utf8.starts(with: bytes[..<19]) ? seconds : nil
    }

    private static func hasSeparators(_ bytes: [UInt8]) -> Bool {
        func has(_ separator: Unicode.Scalar, at offset: Int) -> Bool { bytes[offset] == UInt8(ascii: separator) }
        return has("-", at: 4) && has("-", at: 7) && has("T", at: 10) && has(":", at: 13) && has(":", at: 16)
    }

    /// Whether the bytes are empty, or a period followed by at least one digit.
    private static func isFraction(_ bytes: ArraySlice<UInt8>) -> Bool {
        bytes.isEmpty || (bytes.first == UInt8(ascii: ".") && bytes.count > 1 && digits(bytes.dropFirst()) != nil)
    }

    private static func digits(_ bytes: ArraySlice<UInt8>) -> Int64? {
        var value: Int64 = 0
        for byte in bytes {
            guard (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) else { return nil }
            value = value * 10 + Int64(byte - UInt8(ascii: "0"))
        }
        return value
    }
}
