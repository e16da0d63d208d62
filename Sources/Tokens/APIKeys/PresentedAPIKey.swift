internal import JOSE
internal import TrustStore

/// What the rules need to know about an API key, beyond its claims.
struct PresentedAPIKey: Sendable {
    /// The key's own expiry. A replaced secret can end earlier.
    let expiresAt: Int64
    let isDisabled: Bool
    let metadata: [UInt8]?
    /// Set if a rotation has replaced the presented secret.
    let previousSecret: APIKeyHash?
}

extension VerifiedToken {
    /// The claims of an API key. Its metadata is a single claim, so that its issuer cannot forge another one.
    var apiKeyClaims: JSONObject {
        var members: [JSONObject.Member] = []
        members.reserveCapacity(8)
        func add(_ name: String, _ value: JSON?) { if let value { members.append(.init(name: name, value: value)) } }
        add("iss", issuer.map(JSON.string))
        add("sub", .string(subject))
        add("aud", audiences.map { $0.count == 1 ? .string($0[0]) : .strings($0) })
        add("iat", issuedAt.map(JSON.integer))
        add("exp", expiresAt.map(JSON.integer))
        add("jti", .string(tokenID))
        add("scope", .string(scopes.text))
        add("metadata", apiKey?.metadata.flatMap { try? JSON(trusting: $0) })
        return JSONObject(uniqueMembers: members)
    }
}
