// A deleted API key leaves a revocation of each of its secrets, because an import could otherwise store it again.

extension TrustState {
    /// Whether no limit prevents the revocation of this token. The room is checked when an API key is stored.
    func hasReservedRevocation(_ tokenID: String) -> Bool {
        follows(.keyReclamation) && namedTokens[tokenID]?.apiKey != nil
    }
}

extension Step {
    /// Throws if the table of revoked tokens is too full for a new API key. Roles leave a quarter to administrators.
    func checkRoomToRevokeKey() throws(CommandRefusal) {
        guard state.follows(.keyReclamation) else { return }
        let limit: Int = roleID == nil ? StateLimits.revocationsMax : StateLimits.revocationsMax / 4 * 3
        guard state.revokedTokens.count < limit else { throw CommandRefusal(.revocationsFull) }
    }

    /// Revokes each ID that an import would give to a secret of this API key. Does nothing for a JWT.
    mutating func revokeSecrets(of record: NamedTokenRecord) {
        guard state.follows(.keyReclamation), let key: StoredAPIKey = record.apiKey else { return }
        let ids: [String] = [record.id] + key.hashes.map(\.tokenID)
        for id in ids where !state.revokedTokens.contains(id) {
            putRevocation(ofToken: id, expiresAt: nil, reason: "the record of this API key was deleted")
        }
    }

    /// Revokes the secrets that an imported key has lost, so that no other file brings them back.
    ///
    /// The first secret has the ID of the key, so `StoredAPIKey.isComplete` keeps it out instead.
    mutating func revokeSecrets(droppedFrom old: NamedTokenRecord, in new: NamedTokenRecord) {
        let kept: [APIKeyHash] = new.apiKey?.hashes ?? []
        let dropped: [APIKeyHash] = (old.apiKey?.hashes ?? []).filter { !kept.contains($0) }
        for id in dropped.map(\.tokenID) where id != old.id && !state.revokedTokens.contains(id) {
            putRevocation(ofToken: id, expiresAt: nil, reason: "a rotation replaced this secret of the key \(old.id)")
        }
    }

    /// Deletes the record of an expired or revoked token to make room.
    ///
    /// An expired key that the cluster generated leaves nothing behind, because short-lived keys would fill the table
    /// of revocations. Its hash exists only in exports, which have its expiry.
    mutating func evictToken(_ id: String) {
        if let record: NamedTokenRecord = state.namedTokens[id], let key: StoredAPIKey = record.apiKey {
            // A rotation gives an imported key a prefix.
            let mayBeImported: Bool = key.prefix == nil || key.hash.tokenID != id
            if mayBeImported || state.isRevoked(apiKey: record) { revokeSecrets(of: record) }
        }
        removeToken(id)
    }
}
