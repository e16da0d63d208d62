/// The record of an API key, or of a JWT that has a name or the admin scope. It lets the token be listed and revoked.
/// The token itself is not stored.
package struct NamedTokenRecord: Sendable, Equatable {
    /// The token's own fields, in the form of the change that stores them.
    var token = RecordToken()
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    /// The token's index in the cluster's status lists. It is zero and unused for an API key.
    package var statusIndex: Int64 = 0
    package var lastUsedOn: UTCDay?
    /// The role through which it was issued.
    package var roleID: String?

    package var id: String { token.id }
    package var name: String { token.name }
    package var subject: String { token.subject }
    package var scopes: [String] { token.scopes }
    package var keyID: String { token.keyID }
    package var issuedAt: Int64 { token.issuedAt }
    package var expiresAt: Int64 { token.expiresAt }
    package var certificateFingerprint: String? { token.certificateFingerprint }
    package var originClaims: [UInt8]? { token.originClaims }
    package var audiences: [String]? { token.audiences }
    package var apiKey: StoredAPIKey? { token.apiKey }
    package var neverExpires: Bool { token.apiKey != nil && token.expiresAt == StoredAPIKey.neverExpiresAt }
}

extension NamedTokenRecord: Row {
    static let collection = StateCollection("named_tokens")
    var rowKey: String { id }

    func put(into state: inout TrustState) { state.namedTokens.set(self, for: id) }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &token.id)
        visit("name", &token.name)
        visit("subject", &token.subject)
        visit("scopes", &token.scopes)
        visit("key_id", &token.keyID)
        visit("issued_at", &token.issuedAt)
        visit("created_at", &createdAt)
        visit("expires_at", &token.expiresAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("status_index", &statusIndex)
        visit("last_used_on", &lastUsedOn)
        visit("certificate_fingerprint", &token.certificateFingerprint)
        visit("origin_claims", &token.originClaims, max: RecordToken.originClaimsBytesMax)
        visit("audiences", &token.audiences, max: StateLimits.audiencesMax)
        visit("role_id", &roleID)
        visit("api_key", &token.apiKey)
    }
}

extension Step {
    /// Removes expired tokens from a full table, and throws if it is still full.
    ///
    /// - Parameter isAdministrator: whether the new token has the admin scope. Only such a token can use the reserve.
    mutating func makeRoomForToken(isAdministrator: Bool = false) throws(CommandRefusal) {
        let limit: Int = state.namedTokensMax
        if state.namedTokens.count >= limit {
            let expired = state.namedTokens.records(.expiry, in: .min...now).prefix(state.tokenRemovalsMax)
            for id in expired.map(\.id).sorted() { evictToken(id) }
        }
        let mayUseReserve: Bool = isAdministrator && state.follows(.administratorTokenReserve)
        let reserve: Int = mayUseReserve ? StateLimits.adminTokensReserved : 0
        try checkRoom(state.namedTokens.count, below: limit + reserve, "named tokens")
    }
}

extension TrustState {
    /// The capacity of the token table, without the reserve for administrators.
    package var namedTokensMax: Int {
        follows(.manyStoredTokens) ? StateLimits.namedTokensMax : StateLimits.earlierNamedTokensMax
    }

    /// The stored tokens that take room. Those that had expired at the last entry give way to new ones.
    var unexpiredTokenCount: Int {
        namedTokens.count - namedTokens.count(.expiry, through: appliedAtMilliseconds / 1_000)
    }

    /// The most obsolete tokens that are removed at once to make room. Removing a million would stall every member.
    var tokenRemovalsMax: Int { follows(.manyStoredTokens) ? 2_000 : .max }
}
