import HashTreeCollections
package import Raft

/// A token that no member accepts any more.
package struct RevocationRecord: Sendable, Equatable {
    /// The token's `jti`.
    package var tokenID = ""
    package var reason: String?
    /// When the token would have expired anyway, if known: after that the record may be pruned.
    package var expiresAt: Int64?
    package var createdAt: Int64 = 0
    package var createdBy = ""
    /// The entry that revoked it.
    package var index = LogIndex.zero
    /// Its place among those that the entry revoked.
    package var ordinal: UInt16 = 0

    /// The index names the revocation, with its place where the entry has several, so a million of them need no other name in
    /// memory.
    package var id: String { place.id }
    package var place: RevocationPlace { RevocationPlace(index: index, ordinal: ordinal) }
}

/// `RevocationRow` reads the usual form of it faster.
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

package struct RevokeToken: AppliedChange {
    static let kind = ChangeKind("revoke_token", event: "token-revoked")
    static let refusesFirst = true

    /// The token's `jti`, or what stands for it; visible ASCII.
    package var tokenID = ""
    /// The token's own expiry, if known.
    package var expiresAt: Int64?
    package var reason: String?
    /// The subject of a token whose signature the proposer has verified. A role needs it to revoke a token that is not stored.
    package var verifiedSubject: String?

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
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens", tokenID) }

    /// A second revocation of the same token is answered with the first one: the promise stands since then.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        if let earlier = step.state.revokedTokens[tokenID] {
            step.prolong(earlier, until: expiresAt)
            return CommandResult(id: earlier.id, index: earlier.index)
        }
        try step.revoke(tokenID, expiresAt, reason)
        return step.done(String(step.index.rawValue))
    }
}

/// Many tokens revoked in one entry, for one reason.
package struct RevokeTokens: AppliedChange {
    static let kind = ChangeKind("revoke_tokens", event: "tokens-revoked")

    /// So many ids of the longest kind fit into an entry of the log, with room to spare.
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
        ForgetRevocations.summarize(tokens.map(\.id), to: &writer)
        writer.put("reason", reason)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("revocations") }

    /// All of them or, when there is no room, none. Tokens revoked before keep their first revocation.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var ordinal: UInt16 = 0
        for token in tokens {
            if step.state.revokedTokens.contains(token.id), let earlier = step.state.revokedTokens[token.id] {
                step.prolong(earlier, until: token.expiresAt)
                continue
            }
            try step.revoke(token.id, token.expiresAt, reason, ordinal)
            ordinal += 1
        }
        return step.done(String(ordinal))
    }
}

/// Of tokens that are over anyway; proposed by the leader.
package struct ForgetRevocations: AppliedChange {
    static let kind = ChangeKind("forget_revocations", event: "revocations-forgotten")

    /// Of many ids; the entry's bytes hold them all.
    private static let idsShownMax = 16
    /// How far a member's clock may lie behind the stamp that it has applied; see `TokenClock` in Tokens.
    static let endedSecondsMin: Int64 = 60

    package var tokenIDs: [String] = []

    init() {}

    package init(tokenIDs: [String]) { self.tokenIDs = tokenIDs }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("token_ids", &tokenIDs, .keys(1...RevokeTokens.countMax), max: RevokeTokens.countMax)
    }

    func summarize(to writer: inout RecordWriter) { Self.summarize(tokenIDs, to: &writer) }

    static func summarize(_ ids: [String], to writer: inout RecordWriter) {
        writer.put("count", Int64(ids.count))
        writer.put("token_ids", Array(ids.prefix(idsShownMax)))
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("revocations") }

    /// Forgets revocations of tokens that have expired on every member that has applied this entry: no clock of theirs lies
    /// further behind its stamp. What has not, or is not revoked, is left alone, so a late repetition is harmless.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        for id in tokenIDs {
            guard let record = step.state.revokedTokens[id], let end = record.expiresAt,
                end < step.now - Self.endedSecondsMin
            else { continue }
            step.remove(record)
        }
        return step.done("")
    }
}

extension Step {
    fileprivate mutating func revoke(_ tokenID: String, _ expiresAt: Int64?, _ reason: String?, _ ordinal: UInt16 = 0)
        throws(CommandRefusal)
    {
        try checkRoom(state.revokedTokens.count, below: StateLimits.revocationsMax, "revocations")
        put(
            RevocationRecord(
                tokenID: tokenID, reason: reason, expiresAt: end(of: tokenID, said: expiresAt),
                createdAt: now, createdBy: author,
                index: index, ordinal: ordinal), origin: RowOrigin(index: index, isNew: true))
    }

    /// Whoever revoked it first may have been wrong about its end, and then it would come back to life.
    fileprivate mutating func prolong(_ earlier: RevocationRecord, until expiresAt: Int64?) {
        var record = earlier
        record.expiresAt = end(of: earlier.tokenID, said: expiresAt)
        guard state.correctsTokenEnds, record.expiresAt ?? .max > earlier.expiresAt ?? .max else { return }
        put(record, origin: RowOrigin(index: earlier.index, isNew: false))
    }

    private func end(of tokenID: String, said: Int64?) -> Int64? {
        guard let known = state.namedTokens[tokenID]?.expiresAt else { return said }
        return state.correctsTokenEnds ? max(said ?? known, known) : said ?? known
    }
}

extension TrustState {
    /// Whether a revocation lasts until the latest end that is said or on record of its token. Below that level the first
    /// word stands, so it must not be a caller's guess.
    package var correctsTokenEnds: Bool { featureLevel >= 2 }
}
