import JOSE
import Notation

/// Parses a time: RFC 3339 with any offset, a UTC date, `today`, `tomorrow`, Unix seconds, or a duration relative to
/// now.
package enum TimeText {
    /// The direction of a bare duration. `--since 12h` is in the past, and `--expires-at 30d` is in the future.
    package enum Direction: Sendable { case past, future }

    package enum Flaw: Error, Equatable, Sendable {
        case unreadable
        case ambiguous(String)
    }

    private static let day: Int64 = 86_400
    /// As seconds, this value is in the year 5138. As milliseconds, it is in 1973.
    private static let secondsMax: Int64 = 99_999_999_999

    /// Returns the range of Unix seconds that the text denotes, which is either one second or a whole day.
    package static func seconds(_ text: String, now: Int64, _ direction: Direction) throws(Flaw) -> ClosedRange<Int64> {
        let text = PlainText.trimmed(PlainText.visible(text))
        if let seconds = try unixSeconds(text) { return seconds...seconds }
        let today = now - now % day
        switch text.lowercased() {
        case "now": return now...now
        case "today": return wholeDay(today)
        case "yesterday": return wholeDay(today - day)
        case "tomorrow": return wholeDay(today + day)
        default: break
        }
        if text.utf8.count == 10, let seconds = RFC3339.seconds(text + "T00:00:00Z") { return wholeDay(seconds) }
        if let seconds = try dateTime(text) { return seconds...seconds }
        if isDateOfUnknownOrder(text) {
            throw .ambiguous("the order of day and month is ambiguous; write the year first, as in 2026-01-31")
        }
        let seconds = try relative(text, now: now, direction)
        return seconds...seconds
    }

    private static func wholeDay(_ start: Int64) -> ClosedRange<Int64> { start...(start + day - 1) }

    private static func unixSeconds(_ text: String) throws(Flaw) -> Int64? {
        guard !text.isEmpty, text.utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }) else {
            return nil
        }
        guard let seconds = Int64(text), seconds <= secondsMax else {
            throw .ambiguous(
                "this Unix time is after the year 5000; use seconds, not milliseconds")
        }
        let parts = [text.prefix(4), text.dropFirst(4).prefix(2), text.dropFirst(6)].map(String.init)
        if text.utf8.count == 8, RFC3339.seconds(parts.joined(separator: "-") + "T00:00:00Z") != nil {
            throw .ambiguous(
                "write a date as \(parts.joined(separator: "-")); as Unix seconds, this number is a time in 1970")
        }
        return seconds
    }

    /// Parses `2026-01-31T12:00[:00[.5]]` followed by an offset. A space may replace the `T`. Returns nil if the text
    /// is not a date and time.
    private static func dateTime(_ text: String) throws(Flaw) -> Int64? {
        guard text.utf8.count > 11, RFC3339.seconds(text.prefix(10) + "T00:00:00Z") != nil,
            "Tt ".contains(text.dropFirst(10).first ?? "-")
        else { return nil }
        var rest = text.dropFirst(11)
        var clock = String(rest.prefix { $0.isNumber || $0 == ":" || $0 == "." })
        rest = rest.dropFirst(clock.count).drop { $0 == " " }
        if clock.utf8.count == 5 { clock += ":00" }
        guard let seconds = RFC3339.seconds("\(text.prefix(10))T\(clock)Z") else { return nil }
        guard !rest.isEmpty else {
            throw .ambiguous("the time zone is missing; write \(text)Z for UTC, or add an offset such as +01:00")
        }
        return offset(String(rest)).map { seconds - $0 }
    }

    private static func offset(_ text: String) -> Int64? {
        if ["z", "utc", "gmt"].contains(text.lowercased()) { return 0 }
        let digits = text.dropFirst().filter { $0 != ":" }
        guard let sign: Int64 = text.first == "+" ? 1 : text.first == "-" ? -1 : nil, digits.utf8.count == 4,
            let number = Int64(digits), number >= 0,
            number / 100 <= 23, number % 100 <= 59
        else { return nil }
        return sign * (number / 100 * 3_600 + number % 100 * 60)
    }

    /// `31.1.2026`, `1/31/2026`, `31/01/26`.
    private static func isDateOfUnknownOrder(_ text: String) -> Bool {
        let numbers = text.prefix { $0 != " " }.split(omittingEmptySubsequences: false) { "./-".contains($0) }
        return numbers.count == 3 && numbers.allSatisfy { (1...4).contains($0.utf8.count) && Int64($0) != nil }
    }

    /// `12h`, `in 3 days`, `3 days ago`, `+30d`, `-30d`.
    private static func relative(_ text: String, now: Int64, _ direction: Direction) throws(Flaw) -> Int64 {
        var rest = text
        var direction = direction
        if rest.hasPrefix("in ") || rest.hasPrefix("+") {
            direction = .future
            rest = String(rest.dropFirst(rest.hasPrefix("+") ? 1 : 3))
        } else if rest.hasSuffix(" ago") || rest.hasPrefix("-") {
            direction = .past
            rest = String(rest.hasPrefix("-") ? rest.dropFirst() : rest.dropLast(4))
        }
        do throws(DurationText.Flaw) {
            let seconds = try DurationText.seconds(rest)
            return direction == .past ? max(0, now - seconds) : min(now + min(seconds, secondsMax), secondsMax)
        } catch {
            if case .ambiguous(let why) = error { throw .ambiguous(why) }
            throw .unreadable
        }
    }
}

extension TimeText.Flaw: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unreadable:
            "must be a timestamp (2026-01-31T12:00:00Z), a UTC date (2026-01-31, today, tomorrow), Unix seconds, or a duration relative to now (12h, 30d)"
        case .ambiguous(let why): why
        }
    }
}
