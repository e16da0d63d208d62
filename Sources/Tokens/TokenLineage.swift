internal import JOSE
internal import TrustStore

/// The tokens, keys and clients that a cluster token was derived from, according to its claims. If any of them is
/// revoked, retired or removed, the token is rejected too.
///
/// A trusted issuer's token has no parents. Its lineage holds only the time of the sign-in.
package struct TokenLineage: Sendable {
    /// The IDs of the parent tokens, oldest first.
    package private(set) var tokenIDs: [String] = []
    /// The IDs of the keys that signed the parent tokens, in the same order.
    package private(set) var keyIDs: [String] = []
    /// The clients that obtained or signed the parent tokens, as certificate fingerprints or OAuth client IDs.
    package private(set) var clients: [String] = []
    /// When the oldest parent token was issued, or when the user signed in at a trusted issuer. Nil if the token states
    /// neither time.
    package private(set) var issuedAt: Int64?
    /// The `Principal.digest` of each person as whom the token acts, apart from its subject. All of them are in its trace.
    private(set) var people: [String] = []

    static let peopleClaim: String = "credence_people"

    /// The name of the trusted issuer that issued the oldest parent token.
    var issuer: String? { keyIDs.first.flatMap(IssuerKeyName.init)?.issuer }

    init() {}

    /// The lineage of an identity provider's token. The provider renews such tokens without user interaction, so they
    /// count as issued at the sign-in time (OpenID Connect Core 1.0 §2). A revoked user therefore has to sign in again.
    init(ofSignIn claims: JWTClaims) { issuedAt = claims.object["auth_time"]?.integerValue }

    /// The lineage of a token in the format of Forest and Lotus, which has no parents.
    init(ofNodeToken claims: JSONObject) {
        people = claims[Self.peopleClaim]?.arrayValue?.compactMap(\.stringValue) ?? []
    }

    /// Malformed lineage claims are faults. If they were ignored, the token could outlive its revoked parents.
    init(_ claims: borrowing JWTClaims, faults: inout [TokenFault]) {
        tokenIDs = Self.ids(in: "parent_jti", claims, &faults)
        keyIDs = Self.ids(in: "parent_kid", claims, &faults)
        clients = Self.ids(in: "parent_client", claims, &faults)
        people = Self.ids(in: Self.peopleClaim, claims, &faults, countMax: IssuanceTrace.stepsMax)
        guard let value = claims.object["parent_iat"] else { return }
        issuedAt = value.integerValue
        if issuedAt == nil { faults.append(.unreadableParentTime) }
    }

    /// Reads a claim that must be a short array of strings.
    private static func ids(
        in name: String, _ claims: JWTClaims, _ faults: inout [TokenFault],
        countMax: Int = MintRequest.Client.parentsMax
    ) -> [String] {
        guard let value = claims.object[name] else { return [] }
        let ids = value.arrayValue?.compactMap(\.stringValue)
        guard let ids, ids.count == value.arrayValue?.count, ids.count <= countMax else {
            faults.append(.unreadableLine(name))
            return []
        }
        return ids
    }
}
