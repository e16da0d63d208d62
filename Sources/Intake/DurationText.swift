/// Parses durations such as `90`, `30d`, `1h30m`, `720h`, `1.5h`, `2 months`, `1 day 2h` and `P30D`. A month has 30
/// days, and a year has 365.
package enum DurationText {
    /// The convention for the ambiguous units `m` and `M`.
    package enum Habit: Sendable {
        /// `m` is a minute. `M` could be a minute or a month, so it is rejected.
        case usual
        /// The Incus convention: `M` is a minute and `m` is a month. It applies only if all units are among
        /// `y m w d H M S`.
        case incus
    }

    package enum Flaw: Error, Equatable, Sendable {
        case unreadable
        case ambiguous(String)
        case tooLong
    }

    /// Whole seconds.
    package static func seconds(_ text: String, _ habit: Habit = .usual) throws(Flaw) -> Int64 {
        let text = PlainText.trimmed(PlainText.visible(text))
        let lower = text.lowercased()
        if let seconds = Int64(text), !text.hasPrefix("+"), !text.hasPrefix("-") {
            guard habit == .usual else {
                throw .ambiguous(
                    "\(seconds) has no unit; add one, for example \(seconds)S, \(seconds)M, \(seconds)H or \(seconds)d")
            }
            return seconds
        }
        if text.allSatisfy(\.isNumber), !text.isEmpty { throw .tooLong }
        if lower.hasPrefix("p") { return try total(of: isoParts(lower.dropFirst())) }
        let parts = try parts(text)
        if habit == .incus, parts.allSatisfy({ incusUnits[$0.unit] != nil }) {
            return try total(of: parts) { incusUnits[$0] }
        }
        if habit == .incus, parts.contains(where: { $0.unit == "m" }) {
            throw .ambiguous(
                "the unit m is ambiguous, because it means months here and minutes elsewhere; write months or min")
        }
        if parts.contains(where: { $0.unit == "M" }) {
            throw .ambiguous("the unit M is ambiguous; write min or months")
        }
        return try total(of: parts)
    }

    private struct Part {
        /// The number without its decimal point. `decimals` is the number of digits that followed the point.
        let amount: Int64
        let decimals: Int
        let unit: String
    }

    private static let incusUnits: [String: Int64] = [
        "y": year, "m": month, "w": 7 * day, "d": day, "H": 3_600, "M": 60, "S": 1,
    ]
    private static let day: Int64 = 86_400, month = 30 * day, year = 365 * day

    /// Accepts the units of the humantime crate (used by Forest), Go and systemd, and common spellings.
    private static func unitSeconds(_ unit: String) -> Int64? {
        switch unit.lowercased() {
        case "s", "sec", "secs", "second", "seconds": 1
        case "m", "min", "mins", "minute", "minutes": 60
        case "h", "hr", "hrs", "hour", "hours": 3_600
        case "d", "day", "days": day
        case "w", "wk", "wks", "week", "weeks": 7 * day
        case "mo", "month", "months": month
        case "y", "yr", "yrs", "year", "years": year
        default: nil
        }
    }

    private static let decimalsMax = 9

    /// Parses numbers that each have a unit, separated by spaces, commas or `and`.
    private static func parts(_ text: String) throws(Flaw) -> [Part] {
        var parts: [Part] = []
        var rest = text[...]
        while !rest.isEmpty {
            if !parts.isEmpty {
                rest = rest.drop { $0 == " " || $0 == "," }
                if rest.hasPrefix("and ") { rest = rest.dropFirst(4) }
            }
            parts.append(try part(&rest) { $0.prefix { $0.isASCII && $0.isLetter } })
        }
        guard !parts.isEmpty else { throw .unreadable }
        return parts
    }

    private static func part(_ rest: inout Substring, unit: (Substring) -> Substring) throws(Flaw) -> Part {
        let whole = rest.prefix { $0.isASCII && $0.isNumber }
        rest = rest.dropFirst(whole.count)
        var fraction = rest.prefix(0)
        if rest.first == "." {
            fraction = rest.dropFirst().prefix { $0.isASCII && $0.isNumber }
            rest = rest.dropFirst(fraction.count + 1)
            guard !fraction.isEmpty else { throw .unreadable }
        }
        rest = rest.drop { $0 == " " }
        let name = unit(rest)
        rest = rest.dropFirst(name.count)
        guard !whole.isEmpty, !name.isEmpty else { throw .unreadable }
        guard fraction.count <= decimalsMax, let amount = Int64(whole + fraction) else { throw .tooLong }
        return Part(amount: amount, decimals: fraction.count, unit: String(name))
    }

    /// Parses the lowercased text after the `P` of an ISO 8601 duration, such as `30d`, `t12h` or `1y2m10dt2h30m`.
    private static func isoParts(_ text: Substring) throws(Flaw) -> [Part] {
        var parts: [Part] = []
        var isTime = false
        var rest = text
        while !rest.isEmpty {
            if !isTime, rest.first == "t" {
                isTime = true
                rest = rest.dropFirst()
            }
            let part = try part(&rest) { $0.prefix(1) }
            guard (isTime ? "hms" : "ymwd").contains(part.unit) else { throw .unreadable }
            parts.append(
                part.unit == "m" && !isTime ? Part(amount: part.amount, decimals: part.decimals, unit: "months") : part)
        }
        guard !parts.isEmpty, text.last != "t" else { throw .unreadable }
        return parts
    }

    /// Each unit may occur once, in any order.
    private static func total(of parts: [Part], _ seconds: (String) -> Int64? = unitSeconds) throws(Flaw) -> Int64 {
        var total: Int64 = 0
        var seen: Set<Int64> = []
        for part in parts {
            guard let unit = seconds(part.unit), seen.insert(unit).inserted else { throw .unreadable }
            let (product, isTooLong) = part.amount.multipliedReportingOverflow(by: unit)
            guard !isTooLong else { throw .tooLong }
            let divisor = (0..<part.decimals).reduce(Int64(1)) { power, _ in power * 10 }
            guard product % divisor == 0 else { throw .unreadable }
            let (sum, isSumTooLong) = total.addingReportingOverflow(product / divisor)
            guard !isSumTooLong else { throw .tooLong }
            total = sum
        }
        return total
    }
}

extension DurationText.Flaw: CustomStringConvertible {
    /// Whether the description is a complete sentence. Otherwise it is worded to follow the name of a field.
    package var isSentence: Bool { if case .ambiguous = self { true } else { false } }

    package var description: String {
        switch self {
        case .unreadable:
            "must be a duration in seconds or with units, for example 90, 30m, 12h, 30d, 1h30m, \"2 months\" or P30D"
        case .ambiguous(let why): why
        case .tooLong: "exceeds the maximum duration"
        }
    }
}
