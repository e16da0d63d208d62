/// A span as Incus writes it: `3H`, `1d 12H`. `DurationText` reads it.
enum ExpiryText {
    private static let units: [(name: Character, seconds: Int64)] = [
        ("w", 604_800), ("d", 86_400), ("H", 3_600), ("M", 60), ("S", 1),
    ]

    /// In the largest units that say it exactly, and no more than two of them where that will do.
    static func text(_ seconds: Int64) -> String {
        var rest = seconds
        var parts: [String] = []
        // Months and years are of no fixed length elsewhere, so they are read and never written.
        for unit in units where rest >= unit.seconds {
            parts.append("\(rest / unit.seconds)\(unit.name)")
            rest %= unit.seconds
        }
        return parts.isEmpty ? "0S" : parts.joined(separator: " ")
    }
}
