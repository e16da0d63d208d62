/// Converts between Unix seconds and RFC 3339 timestamps in UTC, without a calendar library.
package enum RFC3339 {
    private static let secondsPerDay: Int64 = 86_400
    /// 9999-12-31T23:59:59Z, the last instant that RFC 3339 can write.
    package static let secondsMax: Int64 = 253_402_300_799

    /// A time before 1970 or after `secondsMax` is clamped to that range.
    package static func text(_ seconds: Int64) -> String { written(seconds, milliseconds: nil) }

    /// Includes three fractional digits.
    package static func exactText(milliseconds: Int64) -> String {
        written(milliseconds / 1_000, milliseconds: max(milliseconds, 0) % 1_000)
    }

    private static func written(_ seconds: Int64, milliseconds: Int64?) -> String {
        let clamped = min(max(seconds, 0), secondsMax)
        let date = CivilDate(daysSince1970: clamped / secondsPerDay)
        let time = clamped % secondsPerDay
        var bytes: [UInt8] = []
        bytes.append(addingCapacity: 24) { (output: inout OutputSpan<UInt8>) in
            // Writes a number with leading zeros. `highestPlace` is 10 for two digits, and 1,000 for four.
            func append(_ value: Int64, highestPlace: Int64, then mark: Unicode.Scalar) {
                for place in sequence(first: highestPlace, next: { $0 > 1 ? $0 / 10 : nil }) {
                    output.append(UInt8(ascii: "0") + UInt8(value / place % 10))
                }
                output.append(UInt8(ascii: mark))
            }
            append(date.year, highestPlace: 1_000, then: "-")
            append(date.month, highestPlace: 10, then: "-")
            append(date.day, highestPlace: 10, then: "T")
            append(time / 3600, highestPlace: 10, then: ":")
            append(time / 60 % 60, highestPlace: 10, then: ":")
            append(time % 60, highestPlace: 10, then: milliseconds == nil ? "Z" : ".")
            if let milliseconds { append(milliseconds, highestPlace: 100, then: "Z") }
        }
        return String(decoding: bytes, as: UTF8.self)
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
        guard (1...12).contains(month), (1...31).contains(day), hour < 24, minute < 60, second < 60 else { return nil }
        let date = CivilDate(year: year, month: month, day: day)
        let days = date.daysSince1970
        // A day that does not exist, such as February 30, comes back as a different date.
        guard days >= 0, CivilDate(daysSince1970: days) == date else { return nil }
        return days * secondsPerDay + hour * 3600 + minute * 60 + second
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
