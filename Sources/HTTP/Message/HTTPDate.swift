import Notation

/// Dates as HTTP writes them (RFC 9110 §5.6.7, `IMF-fixdate`).
package enum HTTPDate {
    /// - Parameter seconds: Unix time, from 1970 to 9999.
    package static func format(_ seconds: Int64) -> String { UTCTime.text(seconds, format: "%a, %d %b %Y %T GMT") }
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
