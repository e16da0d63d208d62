import HashTreeCollections

/// Stores a named record of an issued token. The token itself is not in the command.
package struct RecordToken: AppliedChange {
    static let kind = ChangeKind("record_token", event: "token-created")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .granting(scopes)) }
    var recordsTrace: Bool { true }

    /// The token's `jti`, visible ASCII.
    package var id = ""
    /// Free text; two tokens may share a name.
    package var name = ""
    package var subject = ""
    package var scopes: [String] = []
    package var keyID = ""
    /// The token's `iat`.
    package var issuedAt: Int64 = 0
    package var expiresAt: Int64 = 0
    /// The fingerprint of the certificate that the token is bound to. Nil if the token is not bound, or if an earlier
    /// version recorded it.
    package var certificateFingerprint: String?
    /// A JSON object of the claims that tie the token to a client or to other tokens. Nil if it has none.
    package var originClaims: [UInt8]?
    /// Nil if an earlier version issued the token, unless it was issued through a role.
    package var audiences: [String]?
    /// Set if the token is an API key. It then has no signing key, and `keyID` is empty.
    package var apiKey: StoredAPIKey?

    static let originClaimsBytesMax: Int = 16_384

    init() {}

    package init(
        id: String, name: String, subject: String, scopes: [String], keyID: String, issuedAt: Int64, expiresAt: Int64,
        certificateFingerprint: String? = nil
    ) {
        self.id = id
        self.name = name
        self.subject = subject
        self.scopes = scopes
        self.keyID = keyID
        self.issuedAt = issuedAt
        self.expiresAt = expiresAt
        self.certificateFingerprint = certificateFingerprint
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key, shown: "token_id")
        visit("name", &name, .text, shown: true)
        visit("subject", &subject, .text, shown: true)
        visit("scopes", &scopes, .scopes, shown: true)
        visit("key_id", &keyID, apiKey == nil ? .key : nil)
        visit("issued_at", &issuedAt, .time)
        visit("expires_at", &expiresAt, .time, shown: true)
        visit("certificate_fingerprint", &certificateFingerprint, .fingerprint)
        visit("origin_claims", &originClaims, max: Self.originClaimsBytesMax, since: 3)
        visit("audiences", &audiences, shown: "audience", max: StateLimits.audiencesMax, since: 3)
        visit("api_key", &apiKey, since: Feature.apiKeys.level)
    }

    func checkWhole() throws(CommandRefusal) {
        guard let apiKey else { return }
        try StoredAPIKey.checkGrant(scopes: scopes, audiences: audiences ?? [])
        let hasFieldsOfJWT: Bool = !keyID.isEmpty || certificateFingerprint != nil || originClaims != nil
        guard id == apiKey.hash.tokenID, !hasFieldsOfJWT, apiKey.isNew else {
            throw .invalid("api_key", "does not fit the other fields")
        }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens", id) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.namedTokens[id] == nil else {
            throw CommandRefusal(.namedTokenExists, "a token with this id is recorded")
        }
        let isSigned: Bool = apiKey == nil
        if isSigned, !hasKnownSigner(in: step.state) {
            throw CommandRefusal(.signingKeyUnknown, "the key that signed the token is not in the cluster any more")
        }
        try step.makeRoomForToken(isAdministrator: scopes.contains("admin"))

        var record = NamedTokenRecord(
            token: self, createdAt: step.now, createdBy: step.author, trace: step.trace, roleID: step.roleID)
        // A signed token gets a status list index that no other token has ever had.
        if isSigned { record.statusIndex = step.state.statusIndexesUsed }
        step.put(record)
        if isSigned { step.putMeta { $0.statusIndexesUsed += 1 } }
        return step.done(id)
    }

    private func hasKnownSigner(in state: TrustState) -> Bool {
        let isImportedKey: Bool = state.supports(.nodeTokenRecords) && state.importedKeys[keyID] != nil
        return isImportedKey || state.signingKeys[keyID] != nil
    }
}

extension Step {
    /// Removes expired tokens from a full table, and throws if it is still full.
    mutating func makeRoomForToken(isAdministrator: Bool = false) throws(CommandRefusal) {
        let limit: Int = state.namedTokensMax
        if state.namedTokens.count >= limit {
            let expired = state.namedTokens.records(.expiry, in: .min...now).prefix(state.tokenRemovalsMax)
            for id in expired.map(\.id).sorted() { removeToken(id) }
        }
        let mayUseReserve: Bool = isAdministrator && state.supports(.administratorTokenReserve)
        let reserve: Int = mayUseReserve ? StateLimits.adminTokensReserved : 0
        try checkRoom(state.namedTokens.count, below: limit + reserve, "named tokens")
    }
}

extension TrustState {
    /// The capacity of the token table, without the reserve for administrators.
    package var namedTokensMax: Int {
        supports(.apiKeys) ? StateLimits.namedTokensMax : StateLimits.earlierNamedTokensMax
    }

    /// The most obsolete tokens that are removed at once to make room. Removing a million would stall every member.
    var tokenRemovalsMax: Int { supports(.apiKeys) ? 2_000 : .max }
}

/// An API key, or a token that was given a name when it was issued, so that it can be listed and revoked. The token
/// itself is not stored.
package struct NamedTokenRecord: Sendable, Equatable {
    /// The token's own fields, in the form of the change that stores them.
    var token = RecordToken()
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    /// The token's index in the cluster's status lists.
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

/// Deletes the record and revokes the token.
package struct RemoveNamedToken: AppliedChange {
    static let kind = ChangeKind("remove_named_token", event: "token-revoked")
    var facts: ChangeFacts { .removal }

    package var id = ""
    package var reason: String?
    /// For the audit log, which outlives the record.
    private var tokenSubject: String?

    init() {}

    package init(id: String, reason: String?) {
        self.id = id
        self.reason = reason
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key, shown: "token_id")
        visit("reason", &reason, .text, shown: true)
        visit("subject", &tokenSubject, shown: true, since: 5)
    }

    mutating func nameSubject(in state: TrustState) { tokenSubject = state.namedTokens[id]?.subject }

    func repetition(in state: TrustState) -> Repetition {
        Repetition(changes: [
            RevokeToken(tokenID: id, expiresAt: state.namedTokens[id]?.expiresAt, reason: reason),
            RemoveNamedToken(id: id, reason: reason),
        ])
    }

    /// Only a token with the admin scope or a role's scope leaves a record behind.
    func remnant(in state: TrustState) -> TrustChangeRecord? {
        guard let token = state.namedTokens[id], token.scopes.contains(where: RoleScope.isNeverDelegated) else {
            return nil
        }
        return TrustChangeRecord(kind: .deletedToken, id: id, name: token.name, subject: token.subject)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens", id) }

    /// Returns the result of the revocation, because the caller waits for the revocation to take effect.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard let token = step.state.namedTokens[id] else {
            throw CommandRefusal(.namedTokenUnknown, "no token with this id is recorded")
        }
        let result = try RevokeToken(tokenID: id, expiresAt: token.expiresAt, reason: reason).apply(to: &step)
        step.removeToken(id)
        return result
    }
}
