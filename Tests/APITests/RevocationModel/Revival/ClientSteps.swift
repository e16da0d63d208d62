import JOSE

/// OAuth clients are rotated, revoked, renamed, removed, and created again under the same few names.
final class ClientSteps: RevivalSteps {
    enum Step: CaseIterable {
        case create, obtainToken, rotateSecret, rename, rotateSigningKey
        case revoke, revokeToken, remove
    }

    static let frequent: [Step] = [.create, .obtainToken]
    static let reversible: [Step] = []

    private static let names = ["billing", "shop", "ci"]
    private let ledger: RevivalLedger
    /// The ID of each client. Its position is its owner in the ledger.
    private var ids: [String] = []

    init(_ ledger: RevivalLedger) { self.ledger = ledger }

    func take(_ step: Step) async throws -> Bool {
        let caller = ledger.caller
        switch step {
        case .create:
            let body: JSON = ["name": .string(caller.pick(Self.names)), "scopes": ["admin"]]
            guard let created = try await caller.send("POST", "/1.0/clients", body) else { return false }
            ids.append(created["client_id"]?.stringValue ?? "")
            return addSecret(in: created, of: ids.count - 1)
        case .obtainToken:
            return try await obtainToken()
        case .rotateSecret:
            guard let client = anyClient() else { return false }
            return addSecret(in: try await caller.send("POST", "/1.0/clients/\(ids[client])/secret", [:]), of: client)
        case .rename:
            guard let client = anyClient() else { return false }
            let body: JSON = ["name": .string(caller.pick(Self.names))]
            return try await ledger.succeeds("PATCH", "/1.0/clients/\(ids[client])", body)
        case .rotateSigningKey:
            return try await ledger.succeeds("POST", "/1.0/keys", ["algorithm": "ES256", "activate_in": 0])
        case .revokeToken:
            return try await ledger.revokeWorkingToken()
        case .revoke:
            guard let client = anyClient(),
                try await caller.send("POST", "/1.0/revoke", ["text": .string(ids[client])])?["outcome"] == "revoked"
            else { return false }
            ledger.end(allOf: "client\(client)")
            return true
        case .remove:
            guard let client = anyClient() else { return false }
            return try await ledger.succeeds("DELETE", "/1.0/clients/\(ids[client])")
        }
    }

    /// One of the latest clients, which may have ended.
    private func anyClient() -> Int? { ledger.pick(Array(ids.indices.suffix(3))) }

    private func addSecret(in response: JSON?, of client: Int) -> Bool {
        guard let credential = ledger.caller.describe(client: response, name: "").first else { return false }
        ledger.add(credential.secret, as: "secret", of: "client\(client)")
        return true
    }

    private func obtainToken() async throws -> Bool {
        let secrets: [(owner: String, form: String)] = ledger.entries.compactMap { entry in
            guard case .client(let form) = entry.secret, ledger.working.contains(entry.name) else { return nil }
            return (entry.owner, form)
        }
        guard let secret = ledger.pick(secrets, named: { $0.owner }) else { return false }
        let response = try await RoleKit(served: ledger.caller.served).post(
            "/oauth2/token", form: secret.form + "&grant_type=client_credentials")
        guard let token = response.json["access_token"]?.stringValue else { return false }
        ledger.add(.token(token), as: "token", of: secret.owner)
        return true
    }
}
