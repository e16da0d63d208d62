import HashTreeCollections

/// Stores the record of an API key, or of a JWT that has a name or the admin scope. The token itself is not in the
/// command.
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
    /// The ID of the key that signed the token.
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
        visit("certificate_fingerprint", &certificateFingerprint, .fingerprint, shown: true)
        visit("origin_claims", &originClaims, max: Self.originClaimsBytesMax)
        visit("audiences", &audiences, shown: "audience", max: StateLimits.audiencesMax)
        visit("api_key", &apiKey)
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
        if !isSigned { try step.checkRoomToRevokeKey() }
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
        let isImportedKey: Bool = state.follows(.nodeTokenRecords) && state.importedKeys[keyID] != nil
        return isImportedKey || state.signingKeys[keyID] != nil
    }
}
