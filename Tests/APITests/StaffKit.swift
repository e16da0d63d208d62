import JOSE
import Testing

/// An identity provider `corp` whose group `operators` has the admin scope.
struct StaffKit {
    let served: ServedMember
    let provider: MockTokenIssuer

    static let operators: JSON = ["name": "operators", "match": ["groups": "operators"], "scopes": ["admin"]]

    static func with(_ body: @escaping @Sendable (StaffKit) async throws -> Void) async throws {
        try await ServedMember.with { served async throws in
            let kit = StaffKit(served: served, provider: try MockTokenIssuer())
            _ = try await served.operate("POST", "/1.0/issuers", kit.provider.settings(["client_id": "credence"]))
            try await kit.setRules([operators])
            try await body(kit)
        }
    }

    func setRules(_ rules: [JSON]) async throws {
        _ = try await served.operate("PATCH", "/1.0/issuers/corp", ["rules": .array(rules)])
    }

    /// Returns the token of the session.
    @discardableResult
    func signIn(_ subject: String, _ changes: JSONObject = [:], form: String = "") async throws -> String {
        var claims: JSONObject = [
            "aud": "credence", "sub": .string(subject), "email": .string("\(subject)@example.com"),
            "email_verified": true, "groups": ["operators"],
        ]
        for change in changes.members { claims[change.name] = change.value }
        let response = try await MockTokenIssuer.exchange(provider.token(claims), served, form)
        return try #require(response.json["access_token"]?.stringValue, "\(response)")
    }

    func working(_ tokens: String...) async throws -> [Bool] {
        var verdicts: [Bool] = []
        for token in tokens { verdicts.append(try await MockTokenIssuer.verdict(token, served)["valid"] == true) }
        return verdicts
    }

    func send(_ method: String, _ path: String, _ body: JSON? = nil) async throws -> Reception {
        try await served.send(method, path, body: body?.encodedString, over: ServedMember.root)
    }

    func create(by token: String, _ changes: JSONObject = [:]) async throws -> String {
        try await RoleKit(served: served).token(by: token, changes)
    }
}
