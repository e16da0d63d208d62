import Crypto
import JOSE
import Testing

@testable import API

/// Creates roles and makes the requests of their holders.
struct RoleKit {
    let served: ServedMember

    static let day: Int64 = 86_400
    static let shop: JSONObject = [
        "name": "shop", "allow": ["tokens", "revoke"], "subjects": ["shop/*"], "scopes": ["shop:*"],
        "audiences": ["shop.example"], "expires_in_max": .integer(30 * day),
    ]
    static let plant: JSONObject = [
        "name": "plant", "allow": ["certificates", "revoke"], "subjects": ["sensor*"], "projects": ["plant"],
        "expires_in_max": .integer(10 * day),
    ]

    /// Creates the role, and returns a token that holds it.
    func holder(of role: JSONObject, _ changes: JSONObject = [:]) async throws -> String {
        let created: JSON = try await served.operate("POST", "/1.0/roles", MockTokenIssuer.merged(role, changes))
        let name: String = try #require(created["name"]?.stringValue)
        return try await served.mint("\(name)-team", ["role:\(name)"])
    }

    /// Requests a token that fits the role `shop`, apart from `changes`.
    func issue(by holder: String, _ changes: JSONObject = [:]) async throws -> Reception {
        let usual: JSONObject = ["subject": "shop/alice", "scopes": ["shop:read"], "audience": "shop.example"]
        return try await served.send("POST", "/1.0/tokens", MockTokenIssuer.merged(usual, changes), token: holder)
    }

    func token(by holder: String, _ changes: JSONObject = [:]) async throws -> String {
        let response: Reception = try await issue(by: holder, changes)
        return try #require(response.metadata["token"]?.stringValue, "\(response)")
    }

    /// Requests a certificate that fits the role `plant`, apart from `changes`.
    func issueCertificate(by holder: String, _ changes: JSONObject = [:]) async throws -> Reception {
        let usual: JSONObject = [
            "name": "sensor1", "certificate_request": try TestClient().proof(renewing: "x"), "restricted": true,
            "projects": ["plant"],
        ]
        return try await served.send(
            "POST", "/1.0/certificates/issue", MockTokenIssuer.merged(usual, changes), token: holder)
    }

    /// The rejection reason, or nil for a valid token.
    func reason(_ token: String) async throws -> String? {
        try await MockTokenIssuer.verdict(token, served)["reason"]?.stringValue
    }

    /// Creates an OAuth client, and returns the form parameters that authenticate it.
    func client(scopes: JSON) async throws -> String {
        let client: JSON = try await served.operate(
            "POST", "/1.0/clients", ["name": "portal", "scopes": scopes, "audiences": ["@cluster"]])
        return
            "client_id=\(client["client_id"]?.stringValue ?? "")&client_secret=\(client["client_secret"]?.stringValue ?? "")"
    }

    func post(_ path: String, form: String) async throws -> Reception {
        try await served.send("POST", path, body: form, fields: ["Content-Type: application/x-www-form-urlencoded"])
    }
}
