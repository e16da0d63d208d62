import TrustStore

/// Detects misspelled built-in scopes. Custom scopes are allowed, so a typo would silently produce a token that grants
/// no access to Credence.
enum ScopeMistake {
    /// Returns nil if no scope looks misspelled.
    static func warning(of scopes: [String]) -> String? {
        for scope in ClientCommand.names(scopes) where !BuiltInScopes.all.contains(scope) {
            guard let meant = BuiltInScopes.all.first(where: { isNear(scope.lowercased(), $0) }) else { continue }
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
        let commonPrefixCount = zip(text, word).prefix { $0 == $1 }.count
        let typed = text[commonPrefixCount...]
        let expected = word[commonPrefixCount...]

        let isInsertion = typed.dropFirst() == expected
        let isDeletion = typed == expected.dropFirst()
        let isSubstitution = typed.dropFirst() == expected.dropFirst()
        let isSwap =
            typed.prefix(2).elementsEqual(expected.prefix(2).reversed()) && typed.dropFirst(2) == expected.dropFirst(2)
        return typed == expected || isInsertion || isDeletion || isSubstitution || isSwap
    }
}
