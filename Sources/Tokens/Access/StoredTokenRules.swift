internal import HashTreeCollections
internal import JOSE
internal import Raft
internal import TrustStore

/// Rebuilds a token from its record, so that `TokenRules` can judge it as it judges the token itself.
///
/// A record has no `nbf`, so a token that is not valid yet counts as working.
enum StoredTokenRules {
    /// The record has these claims in fields of its own, or the rules do not read them.
    private static let omittedClaims = [
        "iss", "sub", "aud", "iat", "nbf", "exp", "jti", "scope", "Allow", Principal.traceClaim, "email",
        "preferred_username", "name",
    ]

    /// The claims that tie a token to its client and its parents, encoded as JSON for the token's record.
    static func originClaims(of claims: JSONObject) -> [UInt8] {
        var kept = claims
        for name in omittedClaims { kept[name] = nil }
        return JSON.object(kept).encoded()
    }

    /// Nil if the key that signed the token is retired or removed, or if the record is unreadable.
    static func token(of record: NamedTokenRecord, in view: TokenView, at now: Int64) -> VerifiedToken? {
        if record.apiKey != nil { return VerifiedToken(stored: record, issuer: view.issuer) }
        if view.state.importedKeys[record.keyID] != nil {
            let claims: JSONObject? = record.originClaims.flatMap { try? JSON(parsing: $0) }?.objectValue
            let lineage = TokenLineage(ofNodeToken: claims ?? [:])
            return VerifiedToken(stored: record, method: .imported, lineage: lineage, issuer: nil)
        }
        guard let key: SigningKeyRecord = view.state.signingKeys[record.keyID], !key.isRetired(at: now) else {
            return nil
        }
        guard let originClaims: [UInt8] = record.originClaims else {
            return VerifiedToken(stored: record, issuer: view.issuer)
        }
        return token(of: record, originClaims: originClaims, issuer: view.issuer)
    }

    /// A token that a client obtained, or that came from an exchange, also depends on its client and its parents.
    private static func token(of record: NamedTokenRecord, originClaims: [UInt8], issuer: String?) -> VerifiedToken? {
        guard var object: JSONObject = (try? JSON(parsing: originClaims))?.objectValue else { return nil }
        object["iss"] = issuer.map(JSON.string)
        object["sub"] = .string(record.subject)
        object["iat"] = .integer(record.issuedAt)
        object["exp"] = .integer(record.expiresAt)
        object["scope"] = .string(ScopeSet(record.scopes).text)
        if let audiences: [String] = record.audiences, !audiences.isEmpty { object["aud"] = .strings(audiences) }
        if !record.trace.isEmpty { object[Principal.traceClaim] = record.trace.json }
        guard let claims = try? JWTClaims(parsing: JSON.object(object).encoded()) else { return nil }
        var faults: [TokenFault] = []
        let token = VerifiedToken(
            claims, by: .cluster(keyID: record.keyID, version: .zero), id: record.id, faults: &faults)
        return faults.isEmpty ? token : nil
    }
}
