internal import JOSE
internal import TrustStore

/// What a token of the cluster was made from, as it says itself: revoke, retire or remove any of that, and it ends too.
package struct TokenLineage: Sendable {
    /// The ids of the tokens, the first first.
    package private(set) var tokenIDs: [String] = []
    /// The ids of the keys that signed those, in the same order.
    package private(set) var keyIDs: [String] = []
    /// The ids of the clients that got or signed those: fingerprints, or ids of clients with a secret.
    package private(set) var clients: [String] = []
    /// When the oldest of those was issued; nil for a token that was made from none, or does not say.
    package private(set) var issuedAt: Int64?

    /// The trusted issuer whose token was the first, by his name here.
    var issuer: String? { keyIDs.first.flatMap(IssuerKeyName.init)?.issuer }

    init() {}

    /// Of an identity provider's word of somebody, which it renews without asking him: it comes from when he signed in (OpenID Connect
    /// Core 1.0 §2). So whoever was revoked has to do that again.
    init(ofSignIn claims: JWTClaims) { issuedAt = claims.object["auth_time"]?.integerValue }

    /// What a token says that it came from must be readable, or it would outlive that.
    init(_ claims: borrowing JWTClaims, faults: inout [TokenFault]) {
        tokenIDs = Self.line("parent_jti", claims, &faults)
        keyIDs = Self.line("parent_kid", claims, &faults)
        clients = Self.line("parent_client", claims, &faults)
        guard let value = claims.object["parent_iat"] else { return }
        issuedAt = value.integerValue
        if issuedAt == nil { faults.append(.unreadableParentTime) }
    }

    private static func line(_ name: String, _ claims: JWTClaims, _ faults: inout [TokenFault]) -> [String] {
        guard let value = claims.object[name] else { return [] }
        let ids = value.arrayValue?.compactMap(\.stringValue)
        guard let ids, ids.count == value.arrayValue?.count, ids.count <= MintRequest.Client.parentsMax else {
            faults.append(.unreadableLine(name))
            return []
        }
        return ids
    }
}
