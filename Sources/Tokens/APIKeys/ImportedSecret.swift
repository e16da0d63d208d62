package import TrustStore

/// How the current secret of a key in an import relates to the secrets of the stored key.
package enum ImportedSecret: Sendable {
    /// The stored key has or had this secret.
    case known
    /// A rotation in another cluster has replaced the stored secret with this one.
    case newer
    /// The secret must not work again, because this cluster has revoked it or has rotated the key itself.
    case outdated
    /// Both secrets come from rotations in another cluster, and nothing shows which one is newer, or which overlaps remain.
    case unordered

    /// - Parameter namesOverlaps: Whether `key` has all its replaced secrets, even if their lines are in another request.
    package init(
        of key: ImportAPIKeys.Key, namesOverlaps: Bool, comparedWith record: NamedTokenRecord, in state: TrustState
    ) {
        guard let stored: StoredAPIKey = record.apiKey, state.apiKey(withHash: key.hash) == nil else {
            self = .known
            return
        }
        let wasNeverRotated: Bool = stored.hash.tokenID == record.id
        let followsStoredSecret: Bool = wasNeverRotated || key.secret.hashes.contains(stored.hash)
        let wasRotatedHere: Bool = stored.prefix != nil && !followsStoredSecret
        // A key's ID comes from its first secret, so the stored one has replaced this one.
        let isFirstSecret: Bool = key.hash.tokenID == record.id
        if wasRotatedHere || isFirstSecret || state.revokedTokens.contains(key.hash.tokenID) {
            self = .outdated
        } else {
            // Nothing shows whether the stored overlaps have ended, or are only in another part of the same export.
            let leavesOverlapsOpen: Bool =
                stored.awaitsCurrentSecret && !namesOverlaps && !stored.hashes.allSatisfy(key.secret.hashes.contains)
            self = followsStoredSecret && !leavesOverlapsOpen ? .newer : .unordered
        }
    }
}
