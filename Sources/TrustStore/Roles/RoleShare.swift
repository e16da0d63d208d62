import HashTreeCollections

/// The part of a table that is kept for one role, so that one role cannot block the others.
///
/// Any role can fill the first half of a table, which is the *common half*. The third quarter is divided equally among
/// the roles that can add to the table.
package enum RoleShare {
    /// An upper estimate of the size of one entry in the cluster's CRL.
    private static let listEntryBytes: Int = 48

    /// How many entries each role can have in a table whose common half is full.
    static func size(of table: RoleQuota.Table, in state: TrustState) -> Int {
        let roleCount: Int = state.roles.values.count { $0.allows(table.permission) }
        let quarter: Int = table.limit(in: state) / 4
        return max(1, quarter / max(1, roleCount))
    }

    /// The size of a table beyond which no role can add to it.
    ///
    /// Shares shrink when roles are created, and their entries stay. The last eighth therefore belongs to no share.
    static func ceiling(of table: RoleQuota.Table, in state: TrustState) -> Int {
        table.limit(in: state) - table.limit(in: state) / 8
    }

    /// The number of entries that belong to a role. Counting stops at `limit`. For the cluster's CRL, the result is an
    /// estimate in bytes.
    static func count(
        in table: RoleQuota.Table, of id: String, upTo limit: Int, in state: TrustState, at now: Int64
    ) -> Int {
        // An index groups records by the hash of the role's ID, so `isCounted` must compare the ID itself.
        func count<Record: TableRow>(_ index: TableIndex<Record>, where isCounted: (Record) -> Bool) -> Int
        where Record.Key == String {
            var found: Int = 0
            for record in state.records(index, inGroup: IndexRank(hashing: id).major) {
                guard found < limit else { break }
                if isCounted(record) { found += 1 }
            }
            return found
        }

        switch table {
        case .storedTokens: return unexpiredTokenCount(of: id, upTo: limit, in: state, at: now)
        case .suspensions: return count(SuspensionRecord.byRole) { $0.holds.first?.roleID == id }
        case .certificates: return count(TrustedCertificateRecord.byRole) { $0.roleID == id }
        case .issuedCertificates: return count(IssuedCertificateRecord.byRole) { $0.roleID == id }
        case .addTokens: return state.addTokens.values.count { $0.roleID == id && !$0.isExpired(at: now) }
        case .clients: return state.oauthClients.values.count { $0.roleID == id }
        case .revokedTokens, .roleRevocations: return count(RoleRevocationRecord.byRole) { $0.roleID == id }
        case .broadRevocations:
            // Reading a quarter of a million records would stall every member.
            return state.count(BroadRevocationRecord.byRole, at: IndexRank(hashing: id), upTo: limit)
        case .clusterList:
            let entryCount: Int = count(BroadRevocationRecord.byRole) { record in
                guard record.roleID == id, case .certificate(let fingerprint) = record.target else { return false }
                return !record.isCovered && state.issuedCertificates[fingerprint] != nil
            }
            return entryCount * listEntryBytes
        }
    }

    private static func unexpiredTokenCount(of id: String, upTo limit: Int, in state: TrustState, at now: Int64) -> Int
    {
        // Reading the records is slow, and is unnecessary if none of them has expired.
        guard state.namedTokens.has(.expiry, in: .min...now) else {
            return state.namedTokens.count(.role, at: TokenIndex.rank(id), upTo: limit)
        }
        let unexpired = state.tokens(issuedThrough: [id]).lazy.filter { $0.expiresAt > now }
        return unexpired.prefix(limit).count { _ in true }
    }
}

extension Step {
    /// The role ID to store in a record that has one only for shares. Nil below the feature level of shares.
    func shareOwner(_ id: String?) -> String? { state.follows(.roleShares) ? id : nil }
}
