import JOSE

/// Divides a word into the parts that could be imported API keys.
enum LeakedWords {
    /// A longer part is a candidate only if it is a JWT. Otherwise it is searched for parts of generated API keys.
    private static let keyBytesMax: Int = 512
    /// Each of these can also be part of a secret, so a word is divided in stages, and each stage gives candidates.
    private static let separators: [String] = ["\"'`<>\\", ",;&()[]{}", "?@#*!$%^~", "=:", "/|+", "."]
    /// For each stage, the bytes that do not divide a word.
    private static let joining: [ByteClass] = separators.map { group in ByteClass { !group.utf8.contains($0) } }
    private static let assignment = ByteClass("=:")
    /// These follow the colon in a shell's `${NAME:-default}`, or mark a line in a diff.
    private static let signs = ByteClass("-+")
    private static let timestamp = ByteClass("0123456789-:.,+/[]TZ")

    /// A word becomes a candidate only after the quotes around it have been removed.
    static func collect(from word: ArraySlice<UInt8>, into found: inout Set<ArraySlice<UInt8>>) {
        divide(word, atStage: 0, into: &found)
    }

    /// Splits the word at the separators of one stage, and collects each part.
    private static func divide(_ word: ArraySlice<UInt8>, atStage stage: Int, into found: inout Set<ArraySlice<UInt8>>)
    {
        for part in joining[stage].runs(in: word, lengthMin: LeakSearch.wordBytesMin) {
            collect(part, nextStage: stage + 1, into: &found)
        }
    }

    /// Adds the word's candidates, and divides it further at the first remaining stage that has a separator in it.
    private static func collect(_ word: ArraySlice<UInt8>, nextStage: Int, into found: inout Set<ArraySlice<UInt8>>) {
        let trimmed: ArraySlice<UInt8> = withoutTrailingPeriods(word)
        if isJWT(trimmed) {
            found.insert(trimmed)
            return
        }
        // The value of an assignment can contain further separators.
        let value: ArraySlice<UInt8> = trimmed.drop { !assignment.contains($0) }.dropFirst()
        // `grep -n` puts a file name and a line number before each line.
        let lastField: ArraySlice<UInt8> = trimmed.lastIndex(of: UInt8(ascii: ":")).map { trimmed[($0 + 1)...] } ?? []
        for candidate in [trimmed, value, lastField] {
            add(candidate, to: &found)
            if let first = candidate.first, signs.contains(first) { add(candidate.dropFirst(), to: &found) }
        }
        let stage: Int? = joining[nextStage...].firstIndex { !word.allSatisfy($0.contains) }
        if let stage {
            divide(word, atStage: stage, into: &found)
        } else if word.count > keyBytesMax {
            found.formUnion(APIKeyFragment.all(in: word).map(\.text))
        }
    }

    private static func add(_ candidate: ArraySlice<UInt8>, to found: inout Set<ArraySlice<UInt8>>) {
        guard (LeakSearch.wordBytesMin...keyBytesMax).contains(candidate.count) else { return }
        // Timestamps are skipped, because each line of a log would add a different one.
        let isTimestamp: Bool = candidate.allSatisfy(timestamp.contains) && candidate.contains(UInt8(ascii: ":"))
        if !isTimestamp { found.insert(candidate) }
    }

    private static func isJWT(_ word: ArraySlice<UInt8>) -> Bool {
        guard word.count(where: { $0 == UInt8(ascii: ".") }) == 2 else { return false }
        return (try? JWSCompact(parsing: word.span)) != nil
    }

    private static func withoutTrailingPeriods(_ word: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        let periodCount: Int = word.reversed().prefix { $0 == UInt8(ascii: ".") }.count
        return word.dropLast(periodCount)
    }
}
