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

    @Test("Changes that version 0.2.0 cannot decode require feature level 3")
    func featureLevels() {
        var rule = IssuerRule(match: [ClaimMatch("sub", ["a"])], scopes: [])
        #expect(AddIssuerRule(rule.asNew(in: TrustState()), to: "corp").featureLevel == 2)
        rule.version = 2
        #expect(AddIssuerRule(rule, to: "corp").featureLevel == 3)
        #expect(
            [4, 5].map { ChangeIssuer(name: "corp", authorities: Array(repeating: [1], count: $0)).featureLevel } == [
                2, 3,
            ])

        var key = IssuerKey(keyID: "k", algorithm: .es256, publicKey: [1])
        key.thumbprints = ["AAAA"]
        let list = IssuerKeyList([key], skipped: [SkippedIssuerKey("too short")])
        for level: Int64 in [2, 3] {
            var change: ChangeIssuer = ChangeIssuer(name: "corp", keys: list.storable(atFeatureLevel: level).keys)
            change.skippedKeys = list.storable(atFeatureLevel: level).skipped
            #expect(change.featureLevel == level)
        }

        var renewed: IssuerKey = key
        renewed.thumbprints = ["BBBB"]
        #expect(IssuerKeyList([key, renewed]).storable(atFeatureLevel: 2).keys.count == 1)
    }
}
