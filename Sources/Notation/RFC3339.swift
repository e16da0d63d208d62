/// Converts between Unix seconds and RFC 3339 timestamps in UTC, without a calendar library.
package enum RFC3339 {
    private static let secondsPerDay: Int64 = 86_400
    /// 9999-12-31T23:59:59Z, the last instant that RFC 3339 can write.
    package static let secondsMax: Int64 = 253_402_300_799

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

    /// Reads `YYYY-MM-DDTHH:MM:SS[.fraction]Z`; a fraction is dropped. Nil for anything else.
    package static func seconds(_ text: String) -> Int64? {
        let bytes = Array(text.utf8)
        guard bytes.count >= 20, bytes.count <= 30, bytes.last == UInt8(ascii: "Z") else { return nil }
        let separators: [(Int, UInt8)] = [
            (4, UInt8(ascii: "-")), (7, UInt8(ascii: "-")), (10, UInt8(ascii: "T")),
            (13, UInt8(ascii: ":")), (16, UInt8(ascii: ":")),
        ]
        guard separators.allSatisfy({ bytes[$0.0] == $0.1 }), isFraction(bytes[19..<(bytes.count - 1)]) else {
            return nil
        }
        let ranges = [0..<4, 5..<7, 8..<10, 11..<13, 14..<16, 17..<19]
        let fields = ranges.compactMap { digits(bytes[$0]) }
        guard fields.count == ranges.count, (1...12).contains(fields[1]), (1...31).contains(fields[2]),
            fields[3] < 24, fields[4] < 60, fields[5] < 60
        else { return nil }
        let date = CivilDate(year: fields[0], month: fields[1], day: fields[2])
        let days = date.daysSince1970
        guard days >= 0, CivilDate(daysSince1970: days) == date else { return nil }
        return days * secondsPerDay + fields[3] * 3600 + fields[4] * 60 + fields[5]
    }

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
