import Notation

/// Parses a date with a time of day and a zone, in the forms that programming languages and databases write.
enum TimestampText {
    /// The length of `2026-01-31`.
    private static let dateLength: Int = 10
    private static let weekdays: [String] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
    private static let months: [String] = [
        "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
    ]

    /// Returns Unix seconds without the fraction, or nil if the text is not a timestamp.
    static func seconds(_ given: String) throws(TimeText.Flaw) -> Int64? {
        let text: String = withNumericDate(given) ?? given
        let date: Substring = text.prefix(dateLength)
        guard let separator: Character = text.dropFirst(dateLength).first, "Tt ".contains(separator) else { return nil }

        var rest: Substring = text.dropFirst(dateLength + 1)
        var clock: Substring = rest.prefix { isDigit($0) || $0 == ":" }
        rest = rest.dropFirst(clock.count)
        if clock.utf8.count == "12:00".utf8.count {
            clock += ":00"
        } else if rest.first == "." || rest.first == "," {
            let fraction: Substring = rest.dropFirst().prefix(while: isDigit)
            guard !fraction.isEmpty else { return nil }
            rest = rest.dropFirst(1 + fraction.count)
        }

        guard let localSeconds: Int64 = RFC3339.seconds("\(date)T\(clock)Z") else { return nil }
        let zone: Substring = rest.drop { $0 == " " }
        guard !zone.isEmpty else {
            throw .ambiguous("the time zone is missing; write \(given)Z for UTC, or add an offset such as +01:00")
        }
        return offsetSeconds(ofZone: zone).map { localSeconds - $0 }
    }

    /// Rewrites `Sun, 31 Jan 2027 REST` (RFC 5322) and `Sun Jan 31 2027 REST` (JavaScript) as `2027-01-31 REST`.
    private static func withNumericDate(_ text: String) -> String? {
        let words: [Substring] = text.split(separator: " ", maxSplits: 4)
        guard words.count == 5, weekdays.contains(words[0].lowercased().filter { $0 != "," }) else { return nil }
        let isDayFirst: Bool = words[1].allSatisfy(isDigit)
        let monthName: Substring = isDayFirst ? words[2] : words[1]
        guard let monthIndex: Int = months.firstIndex(of: monthName.lowercased()),
            let day = Int(isDayFirst ? words[1] : words[2])
        else { return nil }
        return "\(words[3])-\(twoDigits(monthIndex + 1))-\(twoDigits(day)) \(words[4])"
    }

    /// Parses `Z`, `UTC`, `GMT`, `+01:00`, `-0130`, `+01` or `GMT+0100`. The name of the zone may follow.
    private static func offsetSeconds(ofZone zone: Substring) -> Int64? {
        var offset: Substring = zone.prefix { $0 != " " && $0 != "[" }
        let hasName: Bool = offset.count < zone.count
        if ["z", "utc", "gmt"].contains(offset.lowercased()) {
            // In `UTC +01:00`, the rest is not a name.
            return hasName && !zone.dropFirst(offset.count).hasPrefix("[") ? nil : 0
        }
        guard !hasName || isZoneName(zone.dropFirst(offset.count)) else { return nil }
        if offset.hasPrefix("GMT") { offset = offset.dropFirst("GMT".count) }

        let sign: Int64 = offset.first == "-" ? -1 : 1
        if offset.first == "+" || offset.first == "-" {
            offset = offset.dropFirst()
        } else if offset.count != "01:00".count {
            // Without a sign, only the whole form counts. An unescaped plus sign in a URL arrives as a space.
            return nil
        }
        let digits: Substring = offset.filter { $0 != ":" }
        guard digits.allSatisfy(isDigit), [2, 4].contains(digits.count), let hours = Int64(digits.prefix(2)) else {
            return nil
        }
        let minutes: Int64 = Int64(digits.dropFirst(2)) ?? 0
        guard hours <= 23, minutes <= 59 else { return nil }
        return sign * (hours * 3_600 + minutes * 60)
    }

    /// Java writes `[Europe/Berlin]`, and JavaScript `(Central European Time)`. Go writes `CET` or `+04`, and then
    /// `m=+0.25` if the value has a monotonic reading.
    private static func isZoneName(_ text: Substring) -> Bool {
        if text.hasPrefix("[") { return text.hasSuffix("]") }
        if text.hasPrefix(" (") { return text.hasSuffix(")") }
        let words: [Substring] = text.split(separator: " ").filter { !$0.hasPrefix("m=") }
        guard words.count == 1, let name: Substring = words.first, (3...5).contains(name.count) else { return false }
        return name.allSatisfy(\.isLetter) || ("+-".contains(name.prefix(1)) && name.dropFirst().allSatisfy(isDigit))
    }

    private static func twoDigits(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }

    private static func isDigit(_ character: Character) -> Bool { character.isASCII && character.isNumber }
}
