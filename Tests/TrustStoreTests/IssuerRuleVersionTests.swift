import JOSE
import Testing
import TrustStore

@Suite("Rule versions and the feature level of issuer changes")
struct IssuerRuleVersionTests {
    private static let claims: JSONObject = [
        "ci.example/project": "p1", "https://example.com/app": ["role": "ops"], "a": ["b": "inner", "c/d": "mixed"],
        "a/b": "outer", "a/e": "hidden", "scope": "read:app deploy:app", "scp": ["x y"], "name": "Ann Admin",
    ]

    @Test(
        "Only version 2 finds names with slashes and words of a scope",
        arguments: [
            ("ci.example/project", "p1", false, true), ("https://example.com/app/role", "ops", false, true),
            ("a/c/d", "mixed", false, true), ("a/b", "inner", true, true), ("a/b", "outer", false, false),
            ("a/e", "hidden", false, false), ("scope", "deploy:app", false, true), ("scope", "deploy", false, false),
            ("scope", "read:*y:app", true, false), ("scope", "read:app deploy:app", true, true),
            ("scp", "x", false, false),
            ("name", "Admin", false, false),
        ])
    func versions(claim: String, pattern: String, old: Bool, new: Bool) {
        var rule = IssuerRule(match: [ClaimMatch(claim, [pattern])], scopes: [])
        #expect(rule.matches(Self.claims) == old)
        rule.version = 2
        #expect(rule.matches(Self.claims) == new)
    }
}
