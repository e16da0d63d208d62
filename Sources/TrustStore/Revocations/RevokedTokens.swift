import HashTreeCollections
package import Raft

/// The revocation of a single token.
package struct RevocationRecord: Sendable, Equatable {
    /// The token's `jti`.
    package var tokenID = ""
    package var reason: String?
    /// When the token would have expired anyway, if known: after that the record may be pruned.
    package var expiresAt: Int64?
    package var createdAt: Int64 = 0
    package var createdBy = ""
    /// The index of the log entry that revoked the token.
    package var index = LogIndex.zero
    /// The token's position among those that the entry revoked.
    package var ordinal: UInt16 = 0

    /// The ID is derived from the index, plus the ordinal if the entry revoked several tokens. No separate ID has to be
    /// kept in memory, which matters with a million revocations.
    package var id: String { place.id }
    package var place: RevocationPlace { RevocationPlace(index: index, ordinal: ordinal) }
}

/// `RevocationRow` is a faster parser for the usual form of this row.
extension RevocationRecord: Row {
    static let collection = StateCollection.revokedTokens
    var rowKey: String { tokenID }
    func put(into state: inout TrustState) { state.revokedTokens.insert(self) }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("token_id", &tokenID)
        visit("reason", &reason)
        visit("expires_at", &expiresAt)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("index", &index)
        visit("ordinal", &ordinal, absent: 0)
    }
}

/// Revokes one token by its ID.
package struct RevokeToken: AppliedChange {
    static let kind = ChangeKind("revoke_token", event: "token-revoked")
    var facts: ChangeFacts { .removal }
    static let refusesFirst = true

    /// The token's `jti`, or the hash that is used in its place. Visible ASCII.
    package var tokenID = ""
    /// The token's own expiry, if known.
    package var expiresAt: Int64?
    package var reason: String?
    /// The subject of a token whose signature the proposer has verified. A role needs it to revoke a token that is not
    /// stored.
    package var verifiedSubject: String?
    /// For a token that revokes itself, the role that it comes from. The revocation counts in that role's share.
    package var originRoleID: String?

    init() {}

    package init(tokenID: String, expiresAt: Int64?, reason: String?) {
        self.tokenID = tokenID
        self.expiresAt = expiresAt
        self.reason = reason
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("token_id", &tokenID, .key, shown: true)
        visit("expires_at", &expiresAt)
        visit("reason", &reason, .text, shown: true)
        visit("subject", &verifiedSubject, .text, shown: true, since: 3)
        visit("origin_role_id", &originRoleID, .key, since: Feature.roleShares.level)
    }

    func repetition(in state: TrustState) -> Repetition {
        Repetition(changes: [RevokeToken(tokenID: tokenID, expiresAt: expiresAt, reason: reason)])
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens", tokenID) }

    mutating func nameSubject(in state: TrustState) {
        verifiedSubject = verifiedSubject ?? state.namedTokens[tokenID]?.subject
    }

    /// Revoking a token again returns the first revocation, which has been in effect since its own entry.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        if let earlier = step.state.revokedTokens[tokenID] {
            step.prolong(earlier, until: expiresAt)
            return CommandResult(id: earlier.id, index: earlier.index)
        }
        try step.revokeToken(tokenID, expiresAt: expiresAt, reason: reason)
        step.assignRevocation(ofToken: tokenID, issuedThrough: originRoleID)
        return step.done(String(step.index.rawValue))
    }
}

/// Revokes many tokens in one log entry, for one reason.
package struct RevokeTokens: AppliedChange {
    static let kind = ChangeKind("revoke_tokens", event: "tokens-revoked")
    var facts: ChangeFacts { .removal }

    /// This many IDs of the maximum length fit in one log entry, with room to spare.
    package static let countMax = 800

    package struct Token: Sendable, Equatable, Record {
        package var id = ""
        /// The token's own expiry, if known.
        package var expiresAt: Int64?

        init() {}

        package init(id: String, expiresAt: Int64?) {
            self.id = id
            self.expiresAt = expiresAt
        }

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("id", &id, .key)
            visit("expires_at", &expiresAt)
        }
    }

    package var tokens: [Token] = []
    package var reason: String?

    init() {}

    package init(_ tokens: [Token], reason: String?) {
        self.tokens = tokens
        self.reason = reason
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("tokens", &tokens, max: Self.countMax)
        visit("reason", &reason, .text)
    }

    func checkWhole() throws(CommandRefusal) {
        guard (1...Self.countMax).contains(tokens.count) else {
            throw .invalid("tokens", "must hold 1 to \(Self.countMax) tokens")
        }
    }

    func summarize(to writer: inout RecordWriter) {
        writer.putTokenIDs(tokens.map(\.id))
        writer.put("reason", reason)
    }

    func repetition(in state: TrustState) -> Repetition { Repetition(changes: [self]) }

    func subject(_ result: CommandResult?) -> Subject { Subject("revocations") }

    func tokenSubjects(in state: TrustState) -> [String] { tokens.compactMap { state.namedTokens[$0.id]?.subject } }

    /// Revokes all tokens, or none if there is no room. Tokens that are already revoked keep their first revocation.
    ///
    /// The result's ID is the number of tokens that were newly revoked.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var ordinal: UInt16 = 0
        for token in tokens {
            if step.state.revokedTokens.contains(token.id), let earlier = step.state.revokedTokens[token.id] {
                step.prolong(earlier, until: token.expiresAt)
                continue
            }
            try step.revokeToken(token.id, expiresAt: token.expiresAt, reason: reason, ordinal: ordinal)
            step.assignRevocation(ofToken: token.id, issuedThrough: nil)
            ordinal += 1
        }
        return step.done(String(ordinal))
    }
}

/// Prunes the revocations of expired tokens. The leader proposes it.
package struct ForgetRevocations: AppliedChange {
    static let kind = ChangeKind("forget_revocations", event: "revocations-forgotten")
    var facts: ChangeFacts { .removal }

    /// How far a member's clock may be behind the last timestamp that it applied. See `TokenClock` in Tokens.
    static let endedSecondsMin: Int64 = 60

    package var tokenIDs: [String] = []

    init() {}

    package init(tokenIDs: [String]) { self.tokenIDs = tokenIDs }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("token_ids", &tokenIDs, .keys(1...RevokeTokens.countMax), max: RevokeTokens.countMax)
    }

    func summarize(to writer: inout RecordWriter) { writer.putTokenIDs(tokenIDs) }

    func subject(_ result: CommandResult?) -> Subject { Subject("revocations") }

    /// Removes a revocation only if the token has expired on every member that has applied this entry, allowing for
    /// `endedSecondsMin` of clock skew. Other IDs are ignored, so a delayed retry is harmless.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        for id in tokenIDs {
            guard let record = step.state.revokedTokens[id], let expiresAt = record.expiresAt else { continue }
            let hasExpiredEverywhere: Bool = expiresAt < step.now - Self.endedSecondsMin
            guard hasExpiredEverywhere else { continue }
            step.remove(record)
            if step.state.roleID(ofRevokedToken: id) != nil { step.remove(RoleRevocationRecord.self, id) }
        }
        return step.done("")
    }
}

extension Step {
    mutating func revokeToken(
        _ tokenID: String, expiresAt: Int64?, reason: String?, ordinal: UInt16 = 0
    ) throws(CommandRefusal) {
        try checkRoom(state.revokedTokens.count, below: StateLimits.revocationsMax, "revocations")
        let record = RevocationRecord(
            tokenID: tokenID, reason: reason, expiresAt: revocationExpiry(ofToken: tokenID, requested: expiresAt),
            createdAt: now, createdBy: author, index: index, ordinal: ordinal)
        put(record, origin: RowOrigin(index: index, isNew: true))
    }

    /// Extends a revocation. If the first caller gave too early an expiry, pruning would make the token valid again.
    mutating func prolong(_ earlier: RevocationRecord, until expiresAt: Int64?) {
        var record = earlier
        record.expiresAt = revocationExpiry(ofToken: earlier.tokenID, requested: expiresAt)
        let lastsLonger: Bool = (record.expiresAt ?? .max) > (earlier.expiresAt ?? .max)
        guard state.correctsTokenEnds, lastsLonger else { return }
        put(record, origin: RowOrigin(index: earlier.index, isNew: false))
    }

    /// The time after which the revocation may be pruned. Nil keeps it permanently.
    ///
    /// - Parameter requested: The token's expiry according to the caller.
    private func revocationExpiry(ofToken tokenID: String, requested: Int64?) -> Int64? {
        guard let stored: NamedTokenRecord = state.namedTokens[tokenID] else { return requested }
        // The revocation of a key is permanent, because an import could store the key again with a later expiry.
        guard stored.apiKey == nil else { return nil }
        guard let requested else { return stored.expiresAt }
        return state.correctsTokenEnds ? max(requested, stored.expiresAt) : requested
    }
}

extension TrustState {
    /// Whether a revocation lasts until the latest expiry that a caller gave or that is stored for the token. Below
    /// this feature level the first expiry is final, so it must not be a caller's guess.
    package var correctsTokenEnds: Bool { supports(.correctedTokenExpiry) }
}
