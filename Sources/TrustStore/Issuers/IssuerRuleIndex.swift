import JOSE

/// An issuer's rules, prepared so that a token's claims are read once and not once per rule.
///
/// Patterns without a wildcard are found by hashing each value of the claim. The result equals that of `IssuerRule.matches`.
struct IssuerRuleIndex: Sendable, Equatable {
    /// A claim that at least one condition reads.
    private struct Claim: Sendable {
        let match: ClaimMatch
        let path: ClaimPath?
        let version: Int64
        /// The numbers of the conditions that each exact value meets. The key is bytes, because `String` ignores Unicode normalization.
        var conditionsByValue: [[UInt8]: [Int]] = [:]
    }

    private struct Condition: Sendable {
        let claim: Int
        var wildcards: [(pattern: ClaimPattern, hasSpace: Bool)] = []
    }

    let rules: [IssuerRule]
    private var claims: [Claim] = []
    private var conditions: [Condition] = []
    /// The numbers of each rule's conditions.
    private var conditionsOfRule: [Range<Int>] = []

    init(_ rules: [IssuerRule]) {
        self.rules = rules
        var claimNumbers: [Int64: [[UInt8]: Int]] = [:]
        for rule in rules {
            conditionsOfRule.append(conditions.count..<conditions.count + rule.match.count)
            for match in rule.match {
                let name: [UInt8] = Array(match.claim.utf8)
                let number: Int = claimNumbers[rule.version]?[name] ?? claims.count
                if number == claims.count {
                    claimNumbers[rule.version, default: [:]][name] = number
                    claims.append(Claim(match: match, path: ClaimPath(match.claim), version: rule.version))
                }
                addCondition(match.patterns, onClaim: number)
            }
        }
    }

    private mutating func addCondition(_ patterns: [String], onClaim number: Int) {
        var condition = Condition(claim: number)
        for pattern in patterns {
            if pattern.utf8.contains(UInt8(ascii: "*")) {
                condition.wildcards.append((ClaimPattern(pattern), Self.hasSpace(pattern)))
            } else {
                claims[number].conditionsByValue[Array(pattern.utf8), default: []].append(conditions.count)
            }
        }
        conditions.append(condition)
    }

    /// The rules that match, in their order.
    func rules(matching object: JSONObject) -> [IssuerRule] {
        var isMet = [Bool](repeating: false, count: conditions.count)
        var texts: [(values: [String], words: [String])] = []
        for claim in claims {
            let found: JSON? =
                claim.version == 1 ? claim.path?.value(in: object) : claim.path?.find(claim.match.claim, in: object)
            let values: [String] = found.map(ClaimPattern.texts) ?? []
            let words: [String]? = claim.match.words(of: values, in: object, version: claim.version)
            texts.append((values, words ?? values))
            guard !claim.conditionsByValue.isEmpty else { continue }
            for text in words.map({ $0 + values.filter(Self.hasSpace) }) ?? values {
                for number in claim.conditionsByValue[Array(text.utf8)] ?? [] { isMet[number] = true }
            }
        }
        func meets(_ number: Int) -> Bool {
            isMet[number]
                || conditions[number].wildcards.contains { wildcard in
                    let (values, words) = texts[conditions[number].claim]
                    return (wildcard.hasSpace ? values : words).contains { wildcard.pattern.matches($0) }
                }
        }
        return rules.indices.filter { !conditionsOfRule[$0].isEmpty && conditionsOfRule[$0].allSatisfy(meets) }.map {
            rules[$0]
        }
    }

    private static func hasSpace(_ text: String) -> Bool { text.utf8.contains(UInt8(ascii: " ")) }

    static func == (first: IssuerRuleIndex, second: IssuerRuleIndex) -> Bool { first.rules == second.rules }
}
