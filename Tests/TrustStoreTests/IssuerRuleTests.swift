import JOSE
import Notation
import Testing

@testable import TrustStore

@Suite("Rules for the claims of external tokens")
struct IssuerRuleTests {
    /// Shortened claims in the formats of GitHub Actions, GitLab, Kubernetes and Keycloak.
    private static let tokens: [String: JSONObject] = [
        "github": [
            "sub": "repo:org/app:ref:refs/heads/main", "repository": "org/app", "repository_owner": "org",
            "ref": "refs/heads/main", "ref_protected": "true",
            "environment": "production", "job_workflow_ref": "org/app/.github/workflows/deploy.yml@refs/heads/main",
            "run_attempt": 2,
        ],
        "gitlab": [
            "sub": "project_path:org/app:ref_type:branch:ref:main", "project_path": "org/app", "ref_type": "branch",
            "ref": "main",
            "https://gitlab.org/claims/groups/owner": ["org", "org/team"],
        ],
        "kubernetes": [
            "sub": "system:serviceaccount:shop:deployer", "aud": ["credence"],
            "kubernetes.io": ["namespace": "shop", "serviceaccount": ["name": "deployer", "uid": "6f3a"]],
        ],
        "keycloak": [
            "email_verified": true, "groups": ["/staff", "/admins"],
            "realm_access": ["roles": ["offline_access", "operator"]],
            "nested": [["name": "a"]], "number": .double(1.5), "none": .null,
        ],
    ]

    @Test(
        "a claim is found by its path, and its whole value must match",
        arguments: [
            ("github", "repository", "org/app", true), ("github", "repository", "org/app-evil", false),
            ("github", "repository", "org/ap", false),
            ("github", "repository", "org/*", true), ("github", "repository", "Org/app", false),
            ("github", "ref", "refs/heads/*", true),
            ("github", "ref", "refs/pull/*", false), ("github", "run_attempt", "2", true),
            ("github", "job_workflow_ref", "org/app/**@refs/heads/*", true),
            ("github", "job_workflow_ref", "org/app/*", false), ("github", "absent", "**", false),
            ("gitlab", "https://gitlab.org/claims/groups/owner", "org/team", true),
            ("gitlab", "https://gitlab.org/claims/groups/owner", "team", false),
            ("kubernetes", "kubernetes.io/serviceaccount/name", "deployer", true),
            ("kubernetes", "kubernetes.io/namespace", "shop", true),
            ("kubernetes", "kubernetes.io/serviceaccount", "**", false), ("kubernetes", "kubernetes.io", "**", false),
            ("kubernetes", "aud", "credence", true),
            ("keycloak", "email_verified", "true", true), ("keycloak", "groups", "/admins", true),
            ("keycloak", "groups", "admins", false),
            ("keycloak", "realm_access/roles", "operator", true), ("keycloak", "realm_access.roles", "operator", false),
            ("keycloak", "nested/name", "a", false), ("keycloak", "nested", "**", false),
            ("keycloak", "number", "**", false), ("keycloak", "none", "**", false),
        ])
    func claims(token: String, claim: String, pattern: String, isMet: Bool) throws {
        let claims = try #require(Self.tokens[token])
        #expect(IssuerRule(match: [ClaimMatch(claim, [pattern])], scopes: []).matches(claims) == isMet)
    }

    @Test(
        "* matches any characters except a slash, and ** matches any characters",
        arguments: [
            ("", "", true), ("", "a", false), ("*", "", true), ("*", "abc", true), ("*", "a/b", false),
            ("**", "a/b", true), ("a*", "a", true), ("a*c", "abbc", true),
            ("a*c", "ab/c", false), ("a**c", "ab/c", true), ("**a*b", "a/xab", true), ("**a*b", "a/b", false),
            ("**/a*b/**", "x/a/b/ab/", true), ("*a", "aab", false),
            ("a?c", "abc", false), ("[a]", "a", false), ("***", "a/b", true), ("caf\u{E9}", "cafe\u{301}", false),
            ("K", "\u{212A}", false),
        ])
    func patterns(pattern: String, text: String, isMet: Bool) { #expect(ClaimPattern(pattern).matches(text) == isMet) }

    /// A naive reference implementation that follows the definition directly.
    private static func matches(_ pattern: ArraySlice<UInt8>, _ text: ArraySlice<UInt8>) -> Bool {
        guard let first = pattern.first else { return text.isEmpty }
        let star = UInt8(ascii: "*")
        guard first == star else { return text.first == first && matches(pattern.dropFirst(), text.dropFirst()) }
        let isDouble = pattern.dropFirst().first == star
        let rest = pattern.drop { $0 == star }
        let reach = isDouble ? text.endIndex : text.firstIndex(of: UInt8(ascii: "/")) ?? text.endIndex
        return (text.startIndex...reach).contains { matches(rest, text[$0...]) }
    }

    @Test("random patterns match as in the reference implementation", arguments: 0..<UInt64(20))
    func definition(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        func text(_ letters: String, _ max: Int) -> String {
            String(
                (0..<Int.random(in: 0...max, using: &random)).compactMap { _ in letters.randomElement(using: &random) })
        }
        var met = 0
        for _ in 0..<500 {
            let pattern = text("ab/***", 7)
            let value = text("aab/", 8)
            let expected = Self.matches(Array(pattern.utf8)[...], Array(value.utf8)[...])
            #expect(ClaimPattern(pattern).matches(value) == expected, "\(pattern) \(value)")
            met += expected ? 1 : 0
        }
        #expect(met > 20)
    }

    @Test("matching finishes for a pattern on which backtracking would take exponential time")
    func manyStars() {
        let pattern = ClaimPattern(String(repeating: "*a", count: ClaimPattern.bytesMax / 2))
        let text = String(repeating: "a", count: 8_000) + "b"
        #expect(!pattern.matches(text))
    }

    @Test("a rule needs a match for every claim, any one pattern suffices, and an empty rule never matches")
    func all() throws {
        let claims = try #require(Self.tokens["github"])
        let repository = ClaimMatch("repository", ["org/other", "org/app"])
        let branch = ClaimMatch("ref", ["refs/heads/main"])
        #expect(IssuerRule(match: [repository, branch], scopes: []).matches(claims))
        #expect(!IssuerRule(match: [repository, ClaimMatch("ref", ["refs/tags/*"])], scopes: []).matches(claims))
        #expect(!IssuerRule(match: [], scopes: ["admin"]).matches(claims))
    }

    @Test("combined rules never grant a scope on a project unless one of them does")
    func together() {
        func grant(_ rules: [IssuerRule]) -> IssuerGrant? {
            var record = IssuerRecord()
            record.rules = rules
            return record.grant(for: ["a": "1"])
        }
        func rule(_ scopes: [String], _ projects: [String], _ value: String = "1") -> IssuerRule {
            IssuerRule(name: scopes.joined(), match: [ClaimMatch("a", [value])], scopes: scopes, projects: projects)
        }
        #expect(grant([]) == nil && grant([rule(["read"], [], "2")]) == nil)
        #expect(
            grant([rule(["read"], []), rule(["write", "read"], [])])
                == IssuerGrant(rules: ["read", "writeread"], scopes: ["read", "write"], projects: []))
        #expect(
            grant([rule(["read"], ["p1"]), rule(["write"], ["p2"])])
                == IssuerGrant(rules: ["read"], scopes: ["read"], projects: ["p1"]))
        #expect(
            grant([rule(["read"], ["p1"]), rule(["write"], ["p2", "p1"]), rule(["sign"], [])])?.scopes == [
                "read", "write", "sign",
            ])
        #expect(grant([rule(["read"], []), rule(["write"], ["p1"])])?.scopes == ["read"])
    }

    @Test("a token's claims are listed with the paths that rules use")
    func told() throws {
        for claims in Self.tokens.values {
            for (path, values) in ClaimPath.all(in: claims) {
                let read = try #require(ClaimPath(path.description))
                #expect(read.value(in: claims).map(ClaimPattern.texts) == values, "\(path)")
            }
        }
        let odd: JSONObject = ["https://a.example/c": ["role": "x"], "a/b~": "y"]
        #expect(ClaimPath.all(in: odd).map(\.path.description) == ["https:~1~1a.example~1c/role", "a~1b~0"])
        #expect(ClaimPath.all(in: odd).allSatisfy { ClaimPath($0.path.description) == $0.path })
    }

    @Test("a malformed claim path is rejected", arguments: ["", "/a", "a//b", "a/", "a\n", "1/2/3/4/5/6/7/8/9"])
    func noClaim(text: String) { #expect(ClaimPath(text) == nil) }
}
