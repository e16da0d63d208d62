package import JOSE

/// A rule's condition on one claim.
package struct ClaimMatch: Sendable, Equatable {
    /// The path of the claim, in the syntax of `ClaimPath`.
    package var claim = ""
    /// The accepted values, in the syntax of `ClaimPattern`. At least one must match.
    package var patterns: [String] = []

    package init(_ claim: String, _ patterns: [String]) {
        self.claim = claim
        self.patterns = patterns
    }

    /// Claims whose value is a list of words separated by spaces (RFC 8693 §4.2, and Microsoft Entra ID).
    private static let claimsOfWords: Set<String> = ["scope", "scp"]

    /// The strings that the patterns are compared with.
    ///
    /// - Parameter version: The `IssuerRule.version` of the rule that has this condition.
    package func values(in claims: JSONObject, version: Int64) -> [String] {
        values(at: ClaimPath(claim), in: claims, version: version)
    }

    /// - Parameter path: The parsed form of `claim`.
    func values(at path: ClaimPath?, in claims: JSONObject, version: Int64) -> [String] {
        guard let path else { return [] }
        // From version 2, a rule also finds claims whose names contain slashes.
        let value: JSON? = version == 1 ? path.value(in: claims) : path.find(claim, in: claims)
        guard let value else { return [] }
        return ClaimPattern.texts(of: value)
    }

    /// Splits the claim's values at spaces. Returns nil if the claim is not compared word by word.
    func words(of values: [String], in claims: JSONObject, version: Int64) -> [String]? {
        guard version > 1, Self.claimsOfWords.contains(claim), claims[claim]?.stringValue != nil else { return nil }
        let words = values.flatMap { $0.utf8.split(separator: UInt8(ascii: " ")) }
        return words.map { String(decoding: $0, as: UTF8.self) }
    }

    package func matches(_ claims: JSONObject, version: Int64 = 1) -> Bool {
        let values = values(in: claims, version: version)
        let words = words(of: values, in: claims, version: version) ?? values
        return patterns.contains { pattern in
            // A pattern with a space can only mean the whole claim.
            let candidates = Self.hasSpace(pattern) ? values : words
            return candidates.contains(where: ClaimPattern(pattern).matches)
        }
    }

    static func hasSpace(_ text: String) -> Bool { text.utf8.contains(UInt8(ascii: " ")) }
}

extension ClaimMatch: Record {
    init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("claim", &claim, .claim)
        visit("patterns", &patterns, .patterns)
    }
}
