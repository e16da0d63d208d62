/// Matches text against a role's patterns, which have the syntax of `ClaimPattern`.
///
/// This runs on every verification of a token that a role issued. A literal pattern, and one whose stars are all at the
/// end, is therefore matched without allocating memory.
package enum RolePattern {
    private static let star = UInt8(ascii: "*")

    package static func matches(_ text: String, anyOf patterns: [String]) -> Bool {
        patterns.contains { matches(text, pattern: $0) }
    }

    static func matches(_ text: String, pattern: String) -> Bool {
        let prefix: Substring.UTF8View = pattern.utf8.prefix { $0 != star }
        guard text.utf8.starts(with: prefix) else { return false }
        let wildcard: Substring.UTF8View = pattern.utf8[prefix.endIndex...]
        guard wildcard.allSatisfy({ $0 == star }) else { return ClaimPattern(pattern).matches(text) }
        let rest: Substring.UTF8View = text.utf8.dropFirst(prefix.count)
        // One star matches within a path segment. Several stars match anything.
        switch wildcard.count {
        case 0: return rest.isEmpty
        case 1: return !rest.contains(UInt8(ascii: "/"))
        default: return true
        }
    }
}
