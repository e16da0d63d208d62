internal import HashTreeCollections
internal import JOSE
internal import Raft
internal import TrustStore

/// Applies the rules of verification to the record of a token that a client obtained or that came from an exchange.
/// Such a token depends on its client and its parents, so lists must not judge it by its id and subject alone.
enum StoredTokenRules {
    /// The record has these claims in fields of its own, or the rules do not read them.
    private static let omittedClaims = [
        "iss", "sub", "aud", "iat", "nbf", "exp", "jti", "scope", "Allow", Principal.traceClaim, "email",
        "preferred_username", "name",
    ]

    /// The value for `RecordToken.originClaims`.
    static func originClaims(of claims: JSONObject) -> [UInt8] {
        var kept = claims
        for name in omittedClaims { kept[name] = nil }
        return JSON.object(kept).encoded()
    }

    /// True if members reject the token because of its client or its parents. An unreadable record counts as rejected.
    static func isOriginRejected(_ record: NamedTokenRecord, in view: TokenView, at now: Int64) -> Bool {
        guard let stored = record.originClaims else { return false }
        guard var object = (try? JSON(parsing: stored))?.objectValue else { return true }
        object["iss"] = view.state.cluster.map { .string($0.issuer) }
        object["sub"] = .string(record.subject)
        object["iat"] = .integer(record.issuedAt)
        object["exp"] = .integer(record.expiresAt)
        object["scope"] = .string(ScopeSet(record.scopes).text)
        guard let claims = try? JWTClaims(parsing: JSON.object(object).encoded()) else { return true }
        var faults: [TokenFault] = []
        let token = VerifiedToken(
            claims, by: .cluster(keyID: record.keyID, version: .zero), id: record.id, faults: &faults)
        var expectation = Expectation()
        expectation.isBindingAsked = false
        var first = FirstFault()
        first.ignoresSuspension = true
        TokenRules.judge(token, in: view, at: max(now, record.issuedAt), expecting: expectation, telling: &first)
        return !faults.isEmpty || first.reason != nil
    }
}
