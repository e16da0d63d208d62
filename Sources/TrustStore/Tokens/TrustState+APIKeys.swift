import HashTreeCollections

extension TrustState {
    /// The API key that has or had a secret with this hash. The caller decides whether that secret is still valid.
    package func apiKey(withHash hash: APIKeyHash) -> NamedTokenRecord? {
        // The hash of a key's first secret determines its ID.
        if let record: NamedTokenRecord = namedTokens[hash.tokenID], record.apiKey != nil { return record }

        // Secrets from rotations are in an index. Testing it first costs much less than building an empty list.
        guard namedTokens.has(.secret, in: hash.rank...hash.rank) else { return nil }
        return namedTokens.records(.secret, in: hash.rank...hash.rank).first { record in
            guard let key: StoredAPIKey = record.apiKey else { return false }
            return key.hash == hash || key.previousSecrets.contains { $0.hash == hash }
        }
    }

    package var hasAPIKeys: Bool { namedTokens.apiKeyCount > 0 }
    package var hasSHA512Keys: Bool { namedTokens.has(.sha512, in: 0...0) }

    /// Whether a revocation covers the API key, or its role has been removed.
    package func isRevoked(apiKey key: NamedTokenRecord) -> Bool {
        isPermanentlyRevoked(apiKey: key) || !broadRevocationTimes(ofAPIKey: key).isEmpty
    }

    /// Whether the API key is revoked by its ID, or its role has been removed.
    package func isPermanentlyRevoked(apiKey key: NamedTokenRecord) -> Bool {
        if let roleID: String = key.roleID, !roles.keys.contains(roleID) { return true }
        return revokedTokens.contains(key.id)
    }

    /// When the revocations were made that cover the API key together with other credentials.
    func broadRevocationTimes(ofAPIKey key: NamedTokenRecord) -> [Int64] {
        var times: [Int64] = []
        if let ofAncestor = revocation(covering: key.trace) { times.append(ofAncestor.createdAt) }

        let ofSubject: BroadRevocationRecord? = broadRevocations[RevocationTarget.name(ofSubject: key.subject)]
        if let ofSubject, ofSubject.target.covers(issueTime: key.issuedAt) { times.append(ofSubject.createdAt) }
        let ofEverything: BroadRevocationRecord? = revocationOfEverything(forAPIKey: true)
        if let ofEverything, ofEverything.target.covers(issueTime: key.issuedAt) {
            // The record combines several revocations, and only the latest one may cover the key.
            times.append(revocationsOfEverything.map(\.createdAt).reduce(ofEverything.createdAt, max))
        }

        // The key's subject can be the fingerprint of a revoked certificate.
        if let ofCertificate = broadRevocations[RevocationTarget.name(ofCertificate: key.subject)] {
            times.append(ofCertificate.createdAt)
        }
        return times
    }
}

extension Step {
    /// Moves future issue times back to now. Call it when the cluster's time is set back and all tokens are revoked.
    ///
    /// A JWT from the future is rejected because its signing key is retired. An API key has no signing key, so it would
    /// become valid again once the time passed its issue time.
    mutating func redateAPIKeys() {
        let now: Int64 = now
        let futureKeys: [NamedTokenRecord] = state.namedTokens.values.filter { $0.apiKey != nil && $0.issuedAt > now }
        for var record in futureKeys.sorted(by: { $0.id < $1.id }) {
            record.token.issuedAt = now
            put(record)
        }
    }
}
