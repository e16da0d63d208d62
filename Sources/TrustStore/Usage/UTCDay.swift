import JOSE
import Notation

/// A calendar day in UTC, from 1970 to 9999.
package struct UTCDay: Hashable, Comparable, Sendable, CustomStringConvertible {
    package static let seconds: Int64 = 86_400
    private static let textLength: Int = 10

    package let daysSince1970: Int64

    /// The day that contains a time in Unix seconds. A time outside the range gives the nearest day.
    package init(containing time: Int64) { daysSince1970 = min(max(time, 0), RFC3339.secondsMax) / Self.seconds }

    /// Reads `YYYY-MM-DD`.
    package init?(_ text: String) {
        guard let time: Int64 = RFC3339.seconds(text + "T00:00:00Z") else { return nil }
        self.init(containing: time)
    }

    /// The first second of the day, in Unix seconds.
    package var start: Int64 { daysSince1970 * Self.seconds }

    /// The day as `YYYY-MM-DD`.
    package var description: String { String(Substring(RFC3339.text(start).utf8.prefix(Self.textLength))) }

    package static func < (first: UTCDay, second: UTCDay) -> Bool { first.daysSince1970 < second.daysSince1970 }
}

extension UTCDay: FieldValue {
    var stored: JSON? { .string(description) }

    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> UTCDay {
        guard let day = UTCDay(try reader.string(name)) else {
            throw reader.error(name, "must be a date in the format YYYY-MM-DD")
        }
        return day
    }
}
