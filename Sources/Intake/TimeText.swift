package import JOSE
import Notation

/// Parses the times that users give to the API, to the CLI and in imported files: a timestamp with any offset, a UTC
/// date, Unix seconds, `today`, `tomorrow`, or a duration relative to now.
package enum TimeText {
    /// The direction of a bare duration. `--since 12h` is in the past, and `--expires-at 30d` is in the future.
    package enum Direction: Sendable { case past, future }

    package enum Flaw: Error, Equatable, Sendable {
        case unreadable
        case noSuchDate
        case ambiguous(String)
    }

    /// The error text for a field that `absoluteSeconds` rejects. It does not repeat the value, which could be a secret.
    package static let absoluteRule: String =
        "must be a date, Unix seconds (not milliseconds), or a time with its zone, such as 2027-01-31T12:00:00Z"

    private static let day: Int64 = 86_400
    /// As seconds, this value is in the year 5138. As milliseconds, it is in 1973.
    private static let secondsMax: Int64 = 99_999_999_999
    /// 9999-12-31, which databases use for "never". As milliseconds, these values are in 1978.
    private static let lastDay: ClosedRange<Int64> = (RFC3339.secondsMax - day + 1)...RFC3339.secondsMax
    /// The number of digits of a Unix time since 2001.
    private static let unixDigitsMin: Int = 10
    /// The length of `2026-01-31`.
    private static let dateLength: Int = 10

    /// Returns the range of Unix seconds that the text denotes, which is either one second or a whole day.
    package static func seconds(_ text: String, now: Int64, _ direction: Direction) throws(Flaw) -> ClosedRange<Int64> {
        let text = PlainText.trimmed(PlainText.visible(text))
        if let range = try absoluteRange(text) { return range }
        let today = now - now % day
        switch text.lowercased() {
        case "now": return now...now
        case "today": return wholeDay(today)
        case "yesterday": return wholeDay(today - day)
        case "tomorrow": return wholeDay(today + day)
        default: break
        }
        let seconds = try relative(text, now: now, direction)
        return seconds...seconds
    }

    /// Parses a time that does not depend on the current time, so that a repeated request means the same. A date means
    /// its first second. A JSON number means Unix seconds.
    package static func absoluteSeconds(_ value: JSON) throws(Flaw) -> Int64 {
        var number: Int64? = value.integerValue
        if case .double(let seconds) = value { number = Int64(exactly: seconds.rounded(.down)) }
        guard let given: String = value.stringValue ?? number.map(String.init) else { throw .unreadable }
        let text: String = PlainText.trimmed(PlainText.visible(given))
        // A shorter number is more likely a lifetime or a year than a time before 2001.
        guard text.utf8.count >= dateLength, let seconds: Int64 = try absoluteRange(text)?.lowerBound,
            (0...RFC3339.secondsMax).contains(seconds)
        else { throw .unreadable }
        return seconds
    }

    /// Returns nil if the text is not Unix seconds, a date or a timestamp.
    private static func absoluteRange(_ text: String) throws(Flaw) -> ClosedRange<Int64>? {
        if let seconds = RFC3339.seconds(text) { return seconds...seconds }
        if let seconds = try unixSeconds(text) { return seconds...seconds }
        if text.utf8.count == dateLength, let seconds = midnight(of: text) { return wholeDay(seconds) }
        if let seconds = try TimestampText.seconds(text) { return seconds...seconds }
        if isShapedLikeDate(text) { throw .noSuchDate }
        if isDateOfUnknownOrder(text) {
            throw .ambiguous("the order of day and month is ambiguous; write the year first, as in 2026-01-31")
        }
        return nil
    }

    private static func wholeDay(_ start: Int64) -> ClosedRange<Int64> { start...(start + day - 1) }

    /// Returns the start of a UTC date such as `2026-01-31`, or nil if the text is not a date.
    private static func midnight(of date: String) -> Int64? { RFC3339.seconds(date + "T00:00:00Z") }

    private static func isNumber(_ text: Substring) -> Bool {
        !text.isEmpty && text.utf8.allSatisfy((UInt8(ascii: "0")...UInt8(ascii: "9")).contains)
    }

    /// PostgreSQL and `date +%s.%N` write Unix seconds with a fraction. A short number such as `1.5` is left unchanged.
    private static func withoutFraction(_ text: String) -> Substring {
        let parts: [Substring] = text.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 2, parts[0].utf8.count >= unixDigitsMin, isNumber(parts[1]) else { return text[...] }
        return parts[0]
    }

    /// Returns nil unless the text is a number. A fraction of a second is dropped.
    private static func unixSeconds(_ given: String) throws(Flaw) -> Int64? {
        let text: Substring = withoutFraction(given)
        guard isNumber(text) else { return nil }
        guard let seconds = Int64(text), seconds <= secondsMax || lastDay.contains(seconds) else {
            throw .ambiguous(
                "this Unix time is after the year 5000; use seconds, not milliseconds")
        }
        // A number such as 20260131 is probably meant as a date.
        guard text.utf8.count == 8 else { return seconds }
        let date: String = "\(text.prefix(4))-\(text.dropFirst(4).prefix(2))-\(text.dropFirst(6))"
        if midnight(of: date) != nil {
            throw .ambiguous("write a date as \(date); as Unix seconds, this number is a time in 1970")
        }
        return seconds
    }

    /// Whether the text has the form `2026-01-31`, even if the calendar has no such day.
    private static func isShapedLikeDate(_ text: String) -> Bool {
        let numbers: [Substring] = text.split(separator: "-", omittingEmptySubsequences: false)
        return numbers.map(\.utf8.count) == [4, 2, 2] && numbers.allSatisfy(isNumber)
    }

    /// `31.1.2026`, `1/31/2026`, `31/01/26`.
    private static func isDateOfUnknownOrder(_ text: String) -> Bool {
        let numbers = text.prefix { $0 != " " }.split(omittingEmptySubsequences: false) { "./-".contains($0) }
        guard numbers.count == 3, numbers[0].utf8.count < "2026".utf8.count else { return false }
        return numbers.allSatisfy { (1...4).contains($0.utf8.count) && Int64($0) != nil }
    }

    /// `12h`, `in 3 days`, `3 days ago`, `+30d`, `-30d`.
    private static func relative(_ text: String, now: Int64, _ direction: Direction) throws(Flaw) -> Int64 {
        let (duration, statedDirection) = splitOffDirection(text)
        let seconds: Int64
        do throws(DurationText.Flaw) {
            seconds = try DurationText.seconds(String(duration))
        } catch {
            if case .ambiguous(let why) = error { throw .ambiguous(why) }
            throw .unreadable
        }
        switch statedDirection ?? direction {
        case .past: return max(0, now - seconds)
        // The duration is clamped first, so that the sum cannot overflow.
        case .future: return min(now + min(seconds, secondsMax), secondsMax)
        }
    }

    /// The direction is nil for a bare duration.
    private static func splitOffDirection(_ text: String) -> (duration: Substring, direction: Direction?) {
        if text.hasPrefix("+") { return (text.dropFirst(), .future) }
        if text.hasPrefix("in ") { return (text.dropFirst("in ".count), .future) }
        if text.hasPrefix("-") { return (text.dropFirst(), .past) }
        if text.hasSuffix(" ago") { return (text.dropLast(" ago".count), .past) }
        return (text[...], nil)
    }
}

extension TimeText.Flaw: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unreadable:
            "must be a timestamp (2026-01-31T12:00:00Z), a UTC date (2026-01-31, today, tomorrow), Unix seconds, or a duration relative to now (12h, 30d)"
        case .noSuchDate: "this date does not exist, or is before 1970"
        case .ambiguous(let why): why
        }
    }
}
