import JOSE

/// The users of an external issuer are revoked and suspended, while its URL is removed and added under changing names.
final class IssuerUserSteps: RevivalSteps {
    enum Step: CaseIterable {
        case signIn, exchange, edit, remove, addUnderSameName, addUnderOtherName
        case revokeUser, suspendUser, revokeToken, revokeIssuer
    }

    static let frequent: [Step] = [.signIn, .signIn, .remove, .addUnderOtherName, .addUnderOtherName, .suspendUser]
    static let reversible: [Step] = [.remove]

    private static let users = ["alice", "bob", "carol", "dave", "erin"]
    private let ledger: RevivalLedger
    private var name = "corp"
    private var isTrusted = false

    init(_ ledger: RevivalLedger) async throws {
        self.ledger = ledger
        _ = try await add(as: name)
        for user in Self.users { try signIn(user) }
    }

    func take(_ step: Step) async throws -> Bool {
        switch step {
        case .signIn:
            try signIn(ledger.caller.pick(Self.users))
            return true
        case .exchange:
            return try await exchange()
        case .edit:
            return try await ledger.succeeds("PATCH", "/1.0/issuers/\(name)", ["audiences": ["credence.example", "b"]])
        case .remove:
            isTrusted = false
            return try await ledger.succeeds("DELETE", "/1.0/issuers/\(name)")
        case .addUnderSameName:
            return try await add(as: name)
        case .addUnderOtherName:
            guard let other = ledger.pick(["corp", "company", "firm"].filter { $0 != name }) else { return false }
            return try await add(as: other)
        case .revokeUser:
            guard let user = try await send(forUser: "/1.0/revocations") else { return false }
            ledger.end(allOf: user)
            return true
        case .suspendUser:
            guard let user = try await send(forUser: "/1.0/subjects/suspend") else { return false }
            ledger.endedOwners.insert(user)
            return true
        case .revokeToken:
            return try await ledger.revokeWorkingToken()
        case .revokeIssuer:
            // This rejects new tokens for a minute too, which would hide any fault in the remaining steps.
            guard isTrusted, ledger.caller.pick([true, false, false]),
                try await ledger.succeeds("POST", "/1.0/revocations", ["issuer": .string(name)])
            else { return false }
            for user in Self.users { ledger.end(allOf: user) }
            return true
        }
    }

    private func add(as newName: String) async throws -> Bool {
        let settings = try ledger.caller.issuer.settings(["name": .string(newName), "client_id": "credence.example"])
        guard try await ledger.succeeds("POST", "/1.0/issuers", settings) else { return false }
        name = newName
        isTrusted = true
        let rule: JSON = ["match": ["team": "staff"], "scopes": ["admin"]]
        _ = try await ledger.caller.served.operate("POST", "/1.0/issuers/\(name)/rules", rule)
        return true
    }

    private func signIn(_ user: String) throws {
        var claims: JSONObject = ["sub": .string(user), "team": "staff"]
        if ledger.caller.pick([true, false]) { claims["jti"] = .string("id\(ledger.entries.count)") }
        ledger.add(.token(try ledger.caller.issuer.token(claims)), as: claims["jti"] == nil ? "token" : "jti", of: user)
    }

    private func exchange() async throws -> Bool {
        let working = ledger.entries.filter { ledger.working.contains($0.name) }
        guard let entry = ledger.pick(working, named: \.name), case .token(let token) = entry.secret else {
            return false
        }
        let response = try await MockTokenIssuer.exchange(token, ledger.caller.served)
        guard let exchanged = response.json["access_token"]?.stringValue else { return false }
        ledger.add(.token(exchanged), as: "exchanged", of: entry.owner)
        return true
    }

    /// Returns the user, or nil if the request failed.
    private func send(forUser path: String) async throws -> String? {
        guard isTrusted, let user = ledger.pick(Self.users) else { return nil }
        return try await ledger.succeeds("POST", path, ["subject": .string("\(name):\(user)")]) ? user : nil
    }
}
