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

    /// Returns the duration in seconds. A duration with a fraction of a second is rejected.
    package static func seconds(_ text: String, _ habit: Habit = .usual) throws(Flaw) -> Int64 {
        let text = PlainText.trimmed(PlainText.visible(text))
        if let seconds = Int64(text), !text.hasPrefix("+"), !text.hasPrefix("-") {
            guard habit == .usual else {
                throw .ambiguous(
                    "\(seconds) has no unit; add one, for example \(seconds)S, \(seconds)M, \(seconds)H or \(seconds)d")
            }
            return seconds
        }
        let isNumberOutOfRange: Bool = !text.isEmpty && text.allSatisfy(\.isNumber)
        if isNumberOutOfRange { throw .tooLong }
        let lowercased = text.lowercased()
        if lowercased.hasPrefix("p") { return try total(of: isoParts(lowercased.dropFirst())) }
        return try total(of: parts(text), following: habit)
    }

    /// Writes a duration with its largest units first, such as `1d 12h`. Months and years have no fixed length in other
    /// software, so they are parsed but never written.
    package static func text(_ seconds: Int64, _ habit: Habit = .usual, unitsMax: Int = .max) -> String {
        let names: [String] = habit == .incus ? ["w", "d", "H", "M", "S"] : ["d", "h", "m", "s"]
        var rest: Int64 = seconds
        var parts: [String] = []
        for name in names {
            guard let unit: Int64 = unitSeconds(name), rest >= unit else { continue }
            parts.append("\(rest / unit)\(name)")
            rest %= unit
        }
        return parts.isEmpty ? "0" + names[names.count - 1] : parts.prefix(unitsMax).joined(separator: " ")
    }

    /// Writes a duration as one word, in the largest unit that divides it.
    package static func word(_ seconds: Int64) -> String {
        for name in ["d", "h", "m"] where seconds > 0 {
            if let unit: Int64 = unitSeconds(name), seconds.isMultiple(of: unit) { return "\(seconds / unit)\(name)" }
        }
        return "\(seconds)s"
    }

    /// Chooses the table of units, and rejects a unit that could mean either minutes or months.
    private static func total(of parts: [Part], following habit: Habit) throws(Flaw) -> Int64 {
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

    /// One number with its unit, such as `1.5h`.
    private struct Part {
        /// The number without its decimal point. `decimals` is the number of digits that followed the point.
        let amount: Int64
        let decimals: Int
        var unit: String

        /// - Parameter unitSeconds: The length of this part's unit.
        func seconds(unitSeconds: Int64) throws(Flaw) -> Int64 {
            let (product, isTooLong) = amount.multipliedReportingOverflow(by: unitSeconds)
            guard !isTooLong else { throw .tooLong }
            let divisor: Int64 = (0..<decimals).reduce(1) { power, _ in power * 10 }
            guard product.isMultiple(of: divisor) else { throw .unreadable }
            return product / divisor
        }
    }

    private static let incusUnits: [String: Int64] = [
        "y": year, "m": month, "w": 7 * day, "d": day, "H": 3_600, "M": 60, "S": 1,
    ]
    private static let day: Int64 = 86_400
    private static let month: Int64 = 30 * day
    private static let year: Int64 = 365 * day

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

    private static let decimalsMax: Int = 9

    /// Parses numbers that each have a unit, separated by spaces, commas or `and`.
    private static func parts(_ text: String) throws(Flaw) -> [Part] {
        var parts: [Part] = []
        var rest = text[...]
        while !rest.isEmpty {
            if !parts.isEmpty {
                rest = rest.drop { $0 == " " || $0 == "," }
                if rest.hasPrefix("and ") { rest = rest.dropFirst(4) }
            }
            let part = try takePart(from: &rest) { afterNumber in afterNumber.prefix { $0.isASCII && $0.isLetter } }
            parts.append(part)
        }
        guard !parts.isEmpty else { throw .unreadable }
        return parts
    }

    /// Removes one number and its unit from the start of `rest`.
    ///
    /// - Parameter unit: Returns the unit at the start of the text that follows the number.
    private static func takePart(from rest: inout Substring, unit: (Substring) -> Substring) throws(Flaw) -> Part {
        let whole = rest.prefix { $0.isASCII && $0.isNumber }
        rest = rest.dropFirst(whole.count)
        var fraction: Substring = ""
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
        var isAfterT = false
        var rest = text
        while !rest.isEmpty {
            if !isAfterT, rest.first == "t" {
                isAfterT = true
                rest = rest.dropFirst()
            }
            var part = try takePart(from: &rest) { afterNumber in afterNumber.prefix(1) }
            let allowedUnits: String = isAfterT ? "hms" : "ymwd"
            guard allowedUnits.contains(part.unit) else { throw .unreadable }
            // `m` means months before the `T`, and minutes after it.
            if part.unit == "m", !isAfterT { part.unit = "months" }
            parts.append(part)
        }
        guard !parts.isEmpty, text.last != "t" else { throw .unreadable }
        return parts
    }

    /// Each unit may occur once, in any order.
    private static func total(of parts: [Part], secondsOfUnit: (String) -> Int64? = unitSeconds) throws(Flaw) -> Int64 {
        var total: Int64 = 0
        var seenUnits: Set<Int64> = []
        for part in parts {
            guard let unit = secondsOfUnit(part.unit), seenUnits.insert(unit).inserted else { throw .unreadable }
            let (sum, isTooLong) = total.addingReportingOverflow(try part.seconds(unitSeconds: unit))
            guard !isTooLong else { throw .tooLong }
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
