import Cluster
import HashTreeCollections
import JOSE
import Notation
import TrustStore

/// What a thief does in the revocation model, by route. Each operation returns the secrets that it reveals.
enum ModelOperations {
    typealias Operation = @Sendable (ModelCaller) async throws -> [ModelCredential]

    static let all = [issuing, trusting, hiding].reduce([String: Operation]()) { $0.merging($1) { first, _ in first } }

    private static let issuing: [String: Operation] = [
        "POST /1.0/tokens": { try await $0.token() },
        "POST /1.0/tokens/{id}/rotate": { try await $0.rotatedKey() },
        "PATCH /1.0/tokens/{id}": { try await $0.widenedKey() },
        "POST /1.0/tokens/import": { try await $0.importedKey() },
        "POST /1.0/certificates/issue": { try await $0.certificate() },
        "POST /1.0/clients": { try await $0.client() },
        "POST /1.0/cluster/members": { try await $0.join() },
        "POST /1.0/certificates": { caller in
            guard case .enrollment(let secret) = caller.credential?.secret else { return try await caller.enrollment() }
            return try await caller.redemption(of: secret)
        },
        "GET /1.0/operations": { caller in
            let open = try await caller.send("GET", "/1.0/operations?recursion=1")?["running"]?.arrayValue ?? []
            return open.flatMap { caller.describe(operation: $0) }.sorted { $0.owner < $1.owner }
        },
        "PUT /1.0/certificates/{fingerprint}": { try await $0.replacement("PUT") },
        "POST /1.0/clients/{id}/secret": { caller in
            guard let client = caller.served.member.view.state.oauthClients.values.min(by: { $0.version < $1.version })
            else { return [] }
            return caller.describe(
                client: try await caller.send("POST", "/1.0/clients/\(client.id)/secret", [:]), name: client.name)
        },
        "POST /oauth2/token": { caller in
            let response: Reception
            switch caller.credential?.secret {
            case .client(let form):
                response = try await RoleKit(served: caller.served).post(
                    "/oauth2/token", form: form + "&grant_type=client_credentials")
            case .token(let token): response = try await MockTokenIssuer.exchange(token, caller.served)
            default: return []
            }
            return try await caller.describe(token: response.json["access_token"]?.stringValue)
        },
        "POST /rpc/v1": { caller in
            let call: JSON = [
                "jsonrpc": "2.0", "id": 1, "method": "Filecoin.AuthNew",
                "params": [["read", "write", "sign", "admin"]],
            ]
            let bytes = try await caller.send("POST", "/rpc/v1", call)?["result"]?.stringValue.flatMap {
                Base64.decode($0)
            }
            return try await caller.describe(token: bytes.map { String(decoding: $0, as: UTF8.self) })
        },
    ]

    private static let trusting: [String: Operation] = [
        "POST /1.0/authorities": { try await $0.authority() },
        "POST /1.0/subjects/resume": { caller in
            _ = try await caller.served.operate("POST", "/1.0/subjects/suspend", ["subject": "shop/unpaid"])
            return try await caller.lasting("resumption", "POST", "/1.0/subjects/resume", ["subject": "shop/unpaid"])
        },
        "POST /1.0/keys/import": { try await $0.importedSecret() },
        "POST /1.0/keys": { caller in
            let id = try await caller.send("POST", "/1.0/keys", ["algorithm": "EdDSA", "activate_in": 600])?["id"]?
                .stringValue
            return id.map { [ModelCredential(secret: .lasting, id: $0, owner: "")] } ?? []
        },
        "POST /1.0/issuers": {
            try await $0.lasting(
                "other", "POST", "/1.0/issuers",
                $0.issuer.settings(["name": "other", "issuer": "https://other.example"]))
        },
        "PATCH /1.0/issuers/{name}": {
            try await $0.lasting("corp", "PATCH", "/1.0/issuers/corp", ["audiences": ["credence.example", "other"]])
        },
        "POST /1.0/issuers/{name}/rules": { caller in
            guard
                try await caller.send(
                    "POST", "/1.0/issuers/corp/rules", ["match": ["sub": "thief"], "scopes": ["admin"]]) != nil
            else { return [] }
            return try await caller.describe(token: caller.issuer.token(["sub": "thief"]), source: "corp")
        },
        "POST /1.0/roles": { caller in
            guard
                try await caller.send("POST", "/1.0/roles", MockTokenIssuer.merged(RoleKit.shop, ["name": "extra"]))
                    != nil
            else { return [] }
            return [
                ModelCredential(
                    secret: .lasting, id: caller.served.member.view.state.role(named: "extra")?.id ?? "", owner: "")
            ]
        },
        "PATCH /1.0/roles/{name}": { caller in
            let id = caller.served.member.view.state.role(named: "shop")?.id ?? ""
            return try await caller.lasting(id, "PATCH", "/1.0/roles/shop", ["subjects": ["shop/*", "bob"]])
        },
        "PATCH /1.0/cluster/settings": {
            try await $0.lasting("settings", "PATCH", "/1.0/cluster/settings", ["key_rotation_seconds": 0])
        },
        "GET /1.0/snapshot": { try await $0.lasting("backup", "GET", "/1.0/snapshot?data_key=clear") },
    ]

    private static let hiding: [String: Operation] = [
        "POST /1.0/subjects/suspend": { caller in
            let issued = try await caller.send(
                "POST", "/1.0/tokens",
                ["subject": "shop/hidden", "name": "hidden", "scopes": ["shop:read"], "audience": "shop.example"])
            let hidden = try await caller.describe(token: issued?["token"]?.stringValue)
            _ = try await caller.send("POST", "/1.0/subjects/suspend", ["subject": "shop/hidden"])
            return hidden
        },
        "DELETE /1.0/tokens/{id}": { try await $0.hide("DELETE", "tokens") },
        "DELETE /1.0/certificates/{fingerprint}": { try await $0.hide("DELETE", "certificates") },
        "DELETE /1.0/clients/{id}": { try await $0.hide("DELETE", "clients") },
        "DELETE /1.0/authorities/{fingerprint}": { try await $0.hide("DELETE", "authorities") },
        "DELETE /1.0/issuers/{name}": { try await $0.hide("DELETE", "issuers") },
        "DELETE /1.0/keys/{id}": { try await $0.hide("DELETE", "keys", query: "?force=true") },
        "PATCH /1.0/certificates/{fingerprint}": {
            try await $0.hide("PATCH", "certificates", ["name": .string($0.pick($0.pool))])
        },
        "PATCH /1.0/clients/{id}": { try await $0.hide("PATCH", "clients", ["name": .string($0.pick($0.pool))]) },
    ]

    /// The routes that the model does not call, by the reason.
    static let excluded: [String: [String]] = [
        "It changes nothing.": [
            "POST /1.0/tokens/verify", "POST /1.0/tokens/explain", "POST /1.0/certificates/explain",
            "POST /1.0/issuers/{name}/test", "POST /1.0/roles/{name}/preview", "POST /1.0/rehearsals",
            "POST /oauth2/introspect", "POST /kubernetes/tokenreview",
        ],
        "It only removes access.": [
            "POST /1.0/revoke", "POST /1.0/revocations", "POST /1.0/access/revoke", "POST /oauth2/revoke",
            "POST /oidc/backchannel-logout",
            "POST /1.0/keys/{id}/retire", "DELETE /1.0/operations/{id}", "DELETE /1.0/roles/{name}",
            "DELETE /ui/sign-in", "POST /1.0/cluster/time",
            "DELETE /1.0/cluster/members/{name}", "DELETE /1.0/cluster/authority/former",
            "DELETE /1.0/issuers/{name}/rules/{rule}",
        ],
        "It reveals no secret and grants no access.": [
            "POST /1.0/tokens/export",
            "POST /1.0/cluster/leader", "POST /1.0/cluster/heal", "PUT /1.0/cluster/members/{name}",
            "PATCH /1.0/cluster/members/{name}",
            "POST /1.0/cluster/members/{name}", "DELETE /1.0/cluster/certificate", "POST /1.0/cluster/data-key",
            "POST /1.0/cluster/authority",
            "PUT /1.0/crls", "PUT /1.0/authorities/{fingerprint}/crl", "POST /1.0/authorities/{fingerprint}/crl/fetch",
        ],
        "It stores the same change, or issues a token in the same way, as a route in the model.": [
            "PUT /1.0", "PATCH /1.0", "POST /1.0/snapshot", "POST /rpc/v0", "POST /ui/sign-in",
            "POST /ui/sign-in-provider", "POST /ui/sign-in-answer",
            "POST /1.0/cluster/rotate-secrets",
        ],
        "It needs a second member, or time to pass. TrustChangeTests and ClusterRenewalTests cover its change.": [
            "POST /1.0/cluster/join", "POST /1.0/cluster/bootstrap", "POST /1.0/certificates/renew",
        ],
        "It concerns only the members from before a restore.": [
            "POST /1.0/cluster/successor", "POST /1.0/cluster/declare-gone",
        ],
        "It gives the caller no new secret. TrustChangeTests checks that it is recorded for review.": [
            "PUT /1.0/cluster/certificate", "PATCH /1.0/authorities/{fingerprint}",
        ],
        "UndoModelTests covers it, and TrustChangeTests checks that it is recorded for review.": [
            "DELETE /1.0/revocations/{id}"
        ],
    ]
}
