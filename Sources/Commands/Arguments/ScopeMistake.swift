import Notation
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
    static func isNear(_ text: String, _ word: String) -> Bool { EditDistance.between(text, word) <= 1 }
}
