package import Raft

/// The revocation of a single token.
package struct RevocationRecord: Sendable, Equatable {
    /// The token's `jti`.
    package var tokenID = ""
    package var reason: String?
    /// When the token would have expired anyway. After that, the record may be pruned. Nil keeps it permanently.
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

extension Step {
    /// Stores the revocation of a token that is not revoked yet. Throws if the table has no room for it.
    mutating func revokeToken(_ tokenID: String, expiresAt: Int64?, reason: String?) throws(CommandRefusal) {
        let isFull: Bool = state.revokedTokens.count >= StateLimits.revocationsMax
        if isFull, !state.hasReservedRevocation(tokenID) {
            try checkRoom(state.revokedTokens.count, below: StateLimits.revocationsMax, "revocations")
        }
        putRevocation(ofToken: tokenID, expiresAt: expiresAt, reason: reason)
    }

    /// As `revokeToken`, regardless of the table's size.
    mutating func putRevocation(ofToken tokenID: String, expiresAt: Int64?, reason: String?) {
        let record = RevocationRecord(
            tokenID: tokenID, reason: reason, expiresAt: revocationExpiry(ofToken: tokenID, requested: expiresAt),
            createdAt: now, createdBy: author, index: index, ordinal: UInt16(clamping: revokedTokenCount))
        revokedTokenCount += 1
        put(record, origin: RowOrigin(index: index, isNew: true))
    }

    /// Extends a revocation. If the first caller gave too early an expiry, pruning would make the token valid again.
    mutating func prolong(_ earlier: RevocationRecord, until expiresAt: Int64?) {
        var record = earlier
        record.expiresAt = revocationExpiry(ofToken: earlier.tokenID, requested: expiresAt)
        // A nil expiry means that the revocation is permanent.
        let lastsLonger: Bool = (record.expiresAt ?? .max) > (earlier.expiresAt ?? .max)
        guard state.follows(.correctedTokenExpiry), lastsLonger else { return }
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
        return state.follows(.correctedTokenExpiry) ? max(requested, stored.expiresAt) : requested
    }
}
