import JOSE
import Testing

@Suite("A token depends only on the rules that granted its access", .timeLimit(.minutes(10)))
struct RuleDependenceTests {
    private static func rule(_ team: String, _ changes: JSONObject = [:]) -> JSON {
        MockTokenIssuer.merged(
            [
                "name": .string(team), "match": ["groups": .string(team)], "scopes": [.string(team)],
                "audiences": ["api"],
            ],
            changes)
    }

    private static let edits: [(JSONObject, Bool)] = [
        (["scopes": ["shop", "more"]], true), (["audiences": ["api", "other"]], true),
        (["match": ["groups": ["shop", "sales"]]], true), (["scopes": ["more"]], false),
        (["audiences": ["other"]], false),
        (["match": ["groups": "sales"]], false), (["match": ["groups": "shop", "hd": "x"]], false),
        (["projects": ["p"]], false), (["name": "renamed"], false),
    ]

    @Test("an edit that may grant less ends its own tokens permanently, and no others", arguments: edits)
    func edit(changes: JSONObject, keepsTokens: Bool) async throws {
        try await StaffKit.with { kit in
            let rules = [StaffKit.operators, Self.rule("shop"), Self.rule("search")]
            try await kit.setRules(rules)
            let shop = try await kit.signIn("a", ["groups": ["shop"]])
            let search = try await kit.signIn("b", ["groups": ["shop", "search"]], form: "&scope=search")
            let administrator = try await kit.signIn("c", ["groups": ["operators", "shop"]])
            try await kit.setRules([rules[0], Self.rule("shop", changes), rules[2]])
            #expect(try await kit.working(shop, search, administrator) == [keepsTokens, true, true])
            try await kit.setRules(rules)
            #expect(try await kit.working(shop, search, administrator) == [false, true, true])
        }
    }

    @Test(
        "neither a rule nor an issuer that is added again revives a token", arguments: ["corp/rules/operators", "corp"])
    func addedAgain(path: String) async throws {
        try await StaffKit.with { kit in
            let session = try await kit.signIn("a")
            #expect(try await kit.send("DELETE", "/1.0/issuers/" + path).status == 200)
            _ = try await kit.send("POST", "/1.0/issuers", kit.provider.settings(["client_id": "credence"]))
            try await kit.setRules([StaffKit.operators])
            #expect(try await kit.working(session, kit.signIn("a")) == [false, true])
        }
    }

    @Test("removing an audience of the issuer ends every token")
    func settings() async throws {
        try await StaffKit.with { kit in
            let session = try await kit.signIn("a")
            _ = try await kit.send("PATCH", "/1.0/issuers/corp", ["audiences": ["credence"]])
            #expect(try await kit.working(session) == [false])
        }
    }

    @Test("a token from more than 16 rules depends on all of them", arguments: [16, 17])
    func manyRules(count: Int) async throws {
        try await StaffKit.with { kit in
            let teams = (0..<count).map { "team\($0)" }
            try await kit.setRules([Self.rule("other")] + teams.map { Self.rule($0) })
            let token = try await kit.signIn("a", ["groups": .strings(teams)])
            try await kit.setRules(teams.map { Self.rule($0) })
            #expect(try await kit.working(token) == [count == 16])
        }
    }
}
