import JOSE

/// An issuer's rules, prepared so that a token's claims are read once and not once per rule.
///
/// Patterns without a wildcard are found by hashing each value of the claim. The result equals that of
/// `IssuerRule.matches`. The number of a claim or a condition is its position in `claims` or `conditions`.
struct IssuerRuleIndex: Sendable, Equatable {
    /// A claim that at least one condition reads. Rules of different versions read a claim differently, so each version
    /// has its own entry.
    private struct Claim: Sendable {
        /// The first condition on this claim. It is used to read the claim, and its patterns are ignored.
        let match: ClaimMatch
        let path: ClaimPath?
        let version: Int64
        /// The numbers of the conditions that each exact value meets. The key is bytes, because `String` ignores
        /// Unicode normalization.
        var conditionsByValue: [[UInt8]: [Int]] = [:]
    }

    /// One `ClaimMatch` of a rule. Its patterns without a wildcard are in `Claim.conditionsByValue`.
    private struct Condition: Sendable {
        let claimNumber: Int
        var wildcards: [WildcardPattern] = []
    }

    private struct WildcardPattern: Sendable {
        let pattern: ClaimPattern
        /// A pattern with a space is compared with whole values, and not with their words.
        let hasSpace: Bool
    }

    /// The contents of one claim in a token.
    private struct ClaimTexts {
        let values: [String]
        /// Equal to `values` unless the claim is compared word by word.
        let words: [String]
    }

    let rules: [IssuerRule]
    private var claims: [Claim] = []
    private var conditions: [Condition] = []
    /// The numbers of each rule's conditions.
    private var conditionsOfRule: [Range<Int>] = []

    init(_ rules: [IssuerRule]) {
        self.rules = rules
        // The keys are the rule's version and the bytes of the claim's name.
        var claimNumbers: [Int64: [[UInt8]: Int]] = [:]
        for rule in rules {
            conditionsOfRule.append(conditions.count..<conditions.count + rule.match.count)
            for match in rule.match {
                let name = Array(match.claim.utf8)
                let claimNumber: Int
                if let existing = claimNumbers[rule.version]?[name] {
                    claimNumber = existing
                } else {
                    claimNumber = claims.count
                    claimNumbers[rule.version, default: [:]][name] = claimNumber
                    claims.append(Claim(match: match, path: ClaimPath(match.claim), version: rule.version))
                }
                addCondition(match.patterns, onClaim: claimNumber)
            }
        }
    }

    private mutating func addCondition(_ patterns: [String], onClaim claimNumber: Int) {
        let conditionNumber = conditions.count
        var condition = Condition(claimNumber: claimNumber)
        for pattern in patterns {
            if ClaimPattern.hasWildcard(pattern) {
                let wildcard = WildcardPattern(pattern: ClaimPattern(pattern), hasSpace: ClaimMatch.hasSpace(pattern))
                condition.wildcards.append(wildcard)
            } else {
                claims[claimNumber].conditionsByValue[Array(pattern.utf8), default: []].append(conditionNumber)
            }
        }
        conditions.append(condition)
    }

    /// The rules that match a token's claims, in their order.
    func rules(matching object: JSONObject) -> [IssuerRule] {
        var isMetExactly = [Bool](repeating: false, count: conditions.count)
        var textsByClaim: [ClaimTexts] = []
        for claim in claims {
            let values = claim.match.values(at: claim.path, in: object, version: claim.version)
            let words = claim.match.words(of: values, in: object, version: claim.version)
            textsByClaim.append(ClaimTexts(values: values, words: words ?? values))
            guard !claim.conditionsByValue.isEmpty else { continue }
            for text in Self.exactCandidates(values: values, words: words) {
                for number in claim.conditionsByValue[Array(text.utf8)] ?? [] { isMetExactly[number] = true }
            }
        }

        var matching: [IssuerRule] = []
        for position in rules.indices where !conditionsOfRule[position].isEmpty {
            let meetsAllConditions = conditionsOfRule[position].allSatisfy { number in
                isMetExactly[number] || Self.matchesWildcard(of: conditions[number], in: textsByClaim)
            }
            if meetsAllConditions { matching.append(rules[position]) }
        }
        return matching
    }

    /// The strings that a pattern without a wildcard can equal. If the claim is compared word by word, these are the
    /// words, and the whole values for patterns with a space.
    private static func exactCandidates(values: [String], words: [String]?) -> [String] {
        guard let words else { return values }
        return words + values.filter(ClaimMatch.hasSpace)
    }

    private static func matchesWildcard(of condition: Condition, in textsByClaim: [ClaimTexts]) -> Bool {
        condition.wildcards.contains { wildcard in
            let texts = textsByClaim[condition.claimNumber]
            let candidates = wildcard.hasSpace ? texts.values : texts.words
            return candidates.contains { wildcard.pattern.matches($0) }
        }
    }

    static func == (first: IssuerRuleIndex, second: IssuerRuleIndex) -> Bool { first.rules == second.rules }
}
