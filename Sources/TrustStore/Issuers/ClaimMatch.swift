package import JOSE

/// A rule's condition on one claim.
package struct ClaimMatch: Sendable, Equatable {
    /// A `ClaimPath`.
    package var claim = ""
    /// `ClaimPattern`s. At least one must match.
    package var patterns: [String] = []

    package init(_ claim: String, _ patterns: [String]) {
        self.claim = claim
        self.patterns = patterns
    }

    /// Claims whose value is a list of words separated by spaces (RFC 8693 §4.2, and Microsoft Entra ID).
    private static let claimsOfWords: Set<String> = ["scope", "scp"]

    /// The strings that the patterns are compared with.
    package func values(in claims: JSONObject, version: Int64) -> [String] {
        let value = version == 1 ? ClaimPath(claim)?.value(in: claims) : ClaimPath.find(claim, in: claims)
        return value.map(ClaimPattern.texts) ?? []
    }

    /// Nil if the claim is not compared word by word.
    func words(of values: [String], in claims: JSONObject, version: Int64) -> [String]? {
        guard version > 1, Self.claimsOfWords.contains(claim), claims[claim]?.stringValue != nil else { return nil }
        return values.flatMap { $0.utf8.split(separator: UInt8(ascii: " ")) }.map {
            String(decoding: $0, as: UTF8.self)
        }
    }

    package func matches(_ claims: JSONObject, version: Int64 = 1) -> Bool {
        let values = values(in: claims, version: version)
        let space = UInt8(ascii: " ")
        let words = words(of: values, in: claims, version: version) ?? values
        // A pattern with a space can only mean the whole claim.
        return patterns.contains {
            ($0.utf8.contains(space) ? values : words).contains(where: ClaimPattern($0).matches)
        }
    }
}

extension ClaimMatch: Record {
    init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("claim", &claim, .claim)
        visit("patterns", &patterns, .patterns)
    }
}
