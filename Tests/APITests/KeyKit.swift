import Crypto
import JOSE
import Notation
import Testing

/// Creates API keys and makes the requests of a backend that manages them.
struct KeyKit {
    struct Key {
        let secret: String
        let id: String

        var path: String { "/1.0/tokens/\(id)" }
    }

    static let backend: JSONObject = [
        "name": "backend", "allow": ["tokens", "revoke"], "subjects": ["customer/*"], "scopes": ["orders:*"],
        "audiences": ["api.example"],
    ]
    static let usual: JSONObject = [
        "api_key": true, "name": "production", "subject": "customer/42", "scopes": ["orders:read"],
        "audience": "api.example",
    ]

    let served: ServedMember

    /// Sends the request as an administrator unless there is a token.
    func send(_ method: String, _ target: String, _ body: JSON? = nil, by token: String? = nil, fields: [String] = [])
        async throws -> Reception
    {
        try await served.send(
            method, target, body: body?.encodedString, token: token, fields: fields,
            over: token == nil ? ServedMember.root : .tls)
    }

    func create(_ changes: JSONObject = [:], by token: String? = nil) async throws -> Key {
        try key(in: try await send("POST", "/1.0/tokens", MockTokenIssuer.merged(Self.usual, changes), by: token))
    }

    func rotate(_ key: Key, overlap: Int64, by token: String? = nil) async throws -> Key {
        try self.key(
            in: try await send("POST", key.path + "/rotate", ["overlap_seconds": .integer(overlap)], by: token))
    }

    func works(_ secret: String) async throws -> Bool {
        try await served.send("GET", "/auth/verify?audience=**", token: secret).status == 200
    }

    func listed(_ query: String, by token: String? = nil) async throws -> Set<String> {
        let response = try await send("GET", "/1.0/tokens?\(query)", by: token)
        return Set(try #require(response.metadata.arrayValue, "\(response)").compactMap { $0["id"]?.stringValue })
    }

    static func entry(_ secret: String, subject: JSON) -> JSON {
        ["sha256": .string(Hex.encode(SHA256.hash(Array(secret.utf8)))), "subject": subject, "audience": "api.example"]
    }

    private func key(in response: Reception) throws -> Key {
        Key(
            secret: try #require(response.metadata["token"]?.stringValue, "\(response)"),
            id: try #require(response.metadata["id"]?.stringValue))
    }
}
