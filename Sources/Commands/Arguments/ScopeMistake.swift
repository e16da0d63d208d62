/// Detects misspelled built-in scopes. Custom scopes are allowed, so a typo would silently produce a token that grants
/// no access to Credence.
enum ScopeMistake {
    private static let known = ["read", "write", "sign", "admin"]

    /// Returns nil if no scope looks misspelled.
    static func warning(of scopes: [String]) -> String? {
        for scope in scopes.flatMap({ $0.split(whereSeparator: { $0 == "," || $0 == " " }).map(String.init) })
        where !known.contains(scope) {
            guard let meant = known.first(where: { isNear(scope.lowercased(), $0) }) else { continue }
            return
                "WARNING: \"\(Table.printable(scope))\" is not a built-in scope and grants no access to Credence itself; did you mean \(meant)?"
        }
        return nil
    }

    /// Whether the strings differ by at most one insertion, deletion, substitution or swap of adjacent letters.
    static func isNear(_ text: String, _ word: String) -> Bool {
        let text = Array(text)
        let word = Array(word)
        guard abs(text.count - word.count) <= 1 else { return false }
        let same = zip(text, word).prefix { $0 == $1 }.count
        let rest = text[same...]
        let other = word[same...]
        if rest.isEmpty, other.isEmpty { return true }
        if rest.dropFirst() == other || rest == other.dropFirst() || rest.dropFirst() == other.dropFirst() {
            return true
        }
        return rest.count >= 2 && other.count >= 2 && rest.first == other.dropFirst().first
            && rest.dropFirst().first == other.first
            && rest.dropFirst(2) == other.dropFirst(2)
    }
}
