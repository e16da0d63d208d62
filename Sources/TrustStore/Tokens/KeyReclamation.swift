import HashTreeCollections

/// Selects the revoked API keys whose records the leader deletes.
///
/// A record explains a rejection and allows an undo, so it stays while the table has room.
package struct KeyReclamation: Sendable {
    /// For this long, an undo restores every key of a revocation, even if the table is full.
    static let undoSeconds: Int64 = 30 * 86_400

    private let state: TrustState
    /// The size of the table at which a caller can first be refused.
    private let limit: Int

    package init(_ state: TrustState) {
        let hasIssuingRole: Bool = state.roles.values.contains { $0.allows(.tokens) }
        self.init(
            state, limit: hasIssuingRole ? RoleQuota.Table.storedTokens.commonLimit(in: state) : state.namedTokensMax)
    }

    init(_ state: TrustState, limit: Int) {
        self.state = state
        self.limit = limit
    }

    package var isDue: Bool { excess > 0 }

    /// The margin gives the leader time to make room before a new key is refused.
    package var isAlmostFull: Bool { state.namedTokens.count >= limit - limit / 100 }

    /// The number of records beyond three quarters of the limit. The doctor warns at 80%.
    private var excess: Int { state.namedTokens.count - limit / 4 * 3 }

    /// Returns the IDs of the keys to delete, oldest first. This can read every record.
    package func select(at now: Int64) -> [String] {
        guard isDue else { return [] }
        var ids: [String] = []
        for record in state.tokensByCreation() where record.apiKey != nil && isSelected(record, at: now) {
            ids.append(record.id)
            if ids.count == excess { break }
        }
        return ids
    }

    private func isSelected(_ key: NamedTokenRecord, at now: Int64) -> Bool {
        if isAlmostFull, state.isPermanentlyRevoked(apiKey: key) { return true }
        if let own: RevocationRecord = state.revokedTokens[key.id], now - own.createdAt >= Self.undoSeconds {
            return true
        }
        return Self.oldRevocationTime(of: key, in: state, at: now) != nil
    }

    /// The time of a broad revocation that has covered the key for at least `undoSeconds`. Nil if there is none.
    static func oldRevocationTime(of key: NamedTokenRecord, in state: TrustState, at now: Int64) -> Int64? {
        state.broadRevocationTimes(ofAPIKey: key).filter { now - $0 >= undoSeconds }.max()
    }
}
