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
    /// The length of `2026-01-31`.
    private static let dateLength: Int = 10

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
        if text.utf8.count == dateLength, let seconds = midnight(of: text) { return wholeDay(seconds) }
        if let seconds = try dateTime(text) { return seconds...seconds }
        if isDateOfUnknownOrder(text) {
            throw .ambiguous("the order of day and month is ambiguous; write the year first, as in 2026-01-31")
        }
        let seconds = try relative(text, now: now, direction)
        return seconds...seconds
    }

    private static func wholeDay(_ start: Int64) -> ClosedRange<Int64> { start...(start + day - 1) }

    /// Returns the start of a UTC date such as `2026-01-31`, or nil if the text is not a date.
    private static func midnight(of date: String) -> Int64? { RFC3339.seconds(date + "T00:00:00Z") }

    /// Returns nil unless the text consists of digits.
    private static func unixSeconds(_ text: String) throws(Flaw) -> Int64? {
        guard !text.isEmpty, text.utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }) else {
            return nil
        }
        guard let seconds = Int64(text), seconds <= secondsMax else {
            throw .ambiguous(
                "this Unix time is after the year 5000; use seconds, not milliseconds")
        }
        // A number such as 20260131 is probably meant as a date.
        let date: String = "\(text.prefix(4))-\(text.dropFirst(4).prefix(2))-\(text.dropFirst(6))"
        if text.utf8.count == 8, midnight(of: date) != nil {
            throw .ambiguous("write a date as \(date); as Unix seconds, this number is a time in 1970")
        }
        return seconds
    }

    /// Parses `2026-01-31T12:00[:00[.5]]` followed by an offset. A space may replace the `T`. Returns nil if the text
    /// is not a date and time.
    private static func dateTime(_ text: String) throws(Flaw) -> Int64? {
        let date = String(text.prefix(dateLength))
        guard text.utf8.count > dateLength + 1, midnight(of: date) != nil else { return nil }
        guard let separator = text.dropFirst(dateLength).first, "Tt ".contains(separator) else { return nil }

        let clockAndZone = text.dropFirst(dateLength + 1)
        var clock = String(clockAndZone.prefix { $0.isNumber || $0 == ":" || $0 == "." })
        let zone = clockAndZone.dropFirst(clock.count).drop { $0 == " " }
        let lacksSeconds: Bool = clock.utf8.count == "12:00".utf8.count
        if lacksSeconds { clock += ":00" }

        guard let localSeconds = RFC3339.seconds("\(date)T\(clock)Z") else { return nil }
        guard !zone.isEmpty else {
            throw .ambiguous("the time zone is missing; write \(text)Z for UTC, or add an offset such as +01:00")
        }
        guard let offset = offsetSeconds(ofZone: String(zone)) else { return nil }
        return localSeconds - offset
    }

    /// Parses `Z`, `UTC`, `GMT`, `+01:00` or `-0130`.
    private static func offsetSeconds(ofZone zone: String) -> Int64? {
        if ["z", "utc", "gmt"].contains(zone.lowercased()) { return 0 }
        let sign: Int64
        switch zone.first {
        case "+": sign = 1
        case "-": sign = -1
        default: return nil
        }
        let digits = zone.dropFirst().filter { $0 != ":" }
        guard digits.utf8.count == 4, let number = Int64(digits), number >= 0 else { return nil }
        let (hours, minutes) = number.quotientAndRemainder(dividingBy: 100)
        guard hours <= 23, minutes <= 59 else { return nil }
        return sign * (hours * 3_600 + minutes * 60)
    }

    /// `31.1.2026`, `1/31/2026`, `31/01/26`.
    private static func isDateOfUnknownOrder(_ text: String) -> Bool {
        let numbers = text.prefix { $0 != " " }.split(omittingEmptySubsequences: false) { "./-".contains($0) }
        return numbers.count == 3 && numbers.allSatisfy { (1...4).contains($0.utf8.count) && Int64($0) != nil }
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
        case .ambiguous(let why): why
        }
    }
}
