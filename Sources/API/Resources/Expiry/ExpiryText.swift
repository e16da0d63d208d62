/// Formats a duration as Incus does, such as `3H` or `1d 12H`. `DurationText` parses this format.
enum ExpiryText {
    private static let units: [(name: Character, seconds: Int64)] = [
        ("w", 604_800), ("d", 86_400), ("H", 3_600), ("M", 60), ("S", 1),
    ]

    /// Returns the exact duration, using the largest units first.
    static func text(_ seconds: Int64) -> String {
        var rest = seconds
        var parts: [String] = []
        // Months and years have no fixed length in other software, so they are parsed but never written.
        for unit in units where rest >= unit.seconds {
            parts.append("\(rest / unit.seconds)\(unit.name)")
            rest %= unit.seconds
        }
        return parts.isEmpty ? "0S" : parts.joined(separator: " ")
    }
}
