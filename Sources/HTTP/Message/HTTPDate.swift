import Notation

/// Dates as HTTP writes them (RFC 9110 §5.6.7, `IMF-fixdate`).
package enum HTTPDate {
    /// - Parameter seconds: Unix time, from 1970 to 9999.
    package static func format(_ seconds: Int64) -> String {
        let clamped = min(max(seconds, 0), RFC3339.secondsMax)
        let days = Int(clamped / 86_400)
        let secondOfDay = Int(clamped % 86_400)
        let date = CivilDate(daysSince1970: Int64(days))
        let time = [secondOfDay / 3600, secondOfDay / 60 % 60, secondOfDay % 60].map(twoDigits).joined(separator: ":")
        let year = String(date.year)
        // The first of January 1970 was a Thursday.
        return "\(weekdays[(days + 4) % 7]), \(twoDigits(Int(date.day))) \(months[Int(date.month) - 1]) \(year) \(time) GMT"
    }

    private static let weekdays = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"]
    private static let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]

    private static func twoDigits(_ value: Int) -> String { value < 10 ? "0\(value)" : "\(value)" }
}

/// The Date line of one loop's answers, made once a second.
struct DateLine {
    private var second: Int64 = -1
    private var line: [UInt8] = []

    mutating func line(at second: Int64) -> [UInt8] {
        if second != self.second {
            self.second = second
            line = Array("Date: \(HTTPDate.format(second))\r\n".utf8)
        }
        return line
    }
}
