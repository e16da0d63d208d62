import JOSE
import Notation
import Testing

@testable import TrustStore

@Suite("The index of issuer rules")
struct IssuerRuleIndexTests {
    private static let claims: [String] = ["groups", "scope", "scp", "a/b", "missing"]
    private static let values: [String] = ["", "a", "b", "a b", "a/b", "ab", "caf\u{E9}", "cafe\u{301}", "1", "true"]
    private static let wildcards: [String] = ["*", "**", "a*", "*b", "a*b", "a**b", "a *", "a*a"]

    @Test("a pattern with a space matches the whole scope claim, and other patterns match its words")
    func wholeClaim() {
        let rules: [IssuerRule] = ["a b", "b", "b a"].map { pattern in
            var rule = IssuerRule(name: pattern, match: [ClaimMatch("scope", [pattern])], scopes: ["read"])
            rule.version = 2
            return rule
        }
        #expect(IssuerRuleIndex(rules).rules(matching: ["scope": "a b"]).map(\.name) == ["a b", "b"])
    }

    @Test("it selects the same rules as checking each rule", arguments: UInt64(0)..<4)
    func equivalence(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        func some(_ choices: [String], _ counts: ClosedRange<Int>) -> [String] {
            (0..<Int.random(in: counts, using: &random)).compactMap { _ in choices.randomElement(using: &random) }
        }
        func value() -> JSON {
            switch Int.random(in: 0..<8, using: &random) {
            case 0: .integer(1)
            case 1: .bool(true)
            case 2, 3, 4: .strings(some(Self.values, 0...3))
            default: .string(some(Self.values, 1...2).joined(separator: " "))
            }
        }
        let rules: [IssuerRule] = (0..<StateLimits.issuerRulesMax).map { number in
            let match: [ClaimMatch] = some(Self.claims, 0...2).map {
                ClaimMatch($0, some(Self.values + Self.wildcards, 1...3))
            }
            var rule = IssuerRule(name: "r\(number)", match: match, scopes: ["read"])
            rule.version = number % 2 == 0 ? 1 : 2
            return rule
        }
        let index = IssuerRuleIndex(rules)
        var matchesCount: Int = 0
        for number in 0..<40 {
            var claims: JSONObject = ["groups": value(), "scope": value(), "scp": value()]
            if number % 2 == 0 { claims["a/b"] = value() } else { claims["a"] = ["b": value()] }
            let expected: [String] = rules.filter { $0.matches(claims) }.map(\.name)
            #expect(index.rules(matching: claims).map(\.name) == expected, "\(claims)")
            matchesCount += expected.count
        }
        #expect(matchesCount > 40)
    }
}
