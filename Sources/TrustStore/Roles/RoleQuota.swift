import HashTreeCollections

/// Limits how much of each table the roles can fill.
///
/// Any role can add to a table until it is half full. After that, a role can add only within its `RoleShare`. The rest
/// is reserved, so that an administrator can always revoke and issue credentials.
package enum RoleQuota {
    /// A table that roles can add to. The names are stored in refusals, so they never change.
    enum Table: String, CaseIterable {
        case storedTokens = "stored tokens"
        case certificates = "trusted certificates"
        case issuedCertificates = "issued certificates"
        case addTokens = "enrollment tokens"
        case revokedTokens = "revoked tokens"
        case roleRevocations = "token revocations of roles"
        case broadRevocations = "subject and certificate revocations"
        case suspensions = "suspended subjects"
        case clusterList = "bytes in the cluster's CRL"
        case clients = "OAuth clients"
    }

    /// The entries that one change adds to one table.
    struct Addition {
        let table: Table
        let count: Int

        init(to table: Table, count: Int = 1) {
            self.table = table
            self.count = count
        }
    }

    /// Throws unless there is room for everything that a role would add with this change.
    package static func check(
        _ change: any Change, of roleID: String, in state: TrustState, at now: Int64
    ) throws(CommandRefusal) {
        guard let change = change as? any DelegableChange else { return }
        for addition in change.additions(in: state) where addition.count > 0 {
            try addition.table.checkRoom(for: addition.count, of: roleID, in: state, at: now)
        }
    }

    /// Throws unless the role has room for one more stored token. Use it before the change exists.
    package static func checkRoomForToken(of roleID: String, in state: TrustState, at now: Int64) throws(CommandRefusal)
    {
        try Table.storedTokens.checkRoom(of: roleID, in: state, at: now)
    }

    /// Removes obsolete records, which `check` does not count, once the common half of their table is full.
    static func makeRoom(for change: any Change, in step: inout Step) {
        let now: Int64 = step.now
        if change is NewAddToken {
            guard step.state.follows(.roleShares), Table.addTokens.isCommonHalfFull(in: step.state) else { return }
            step.removeAll(AddTokenRecord.self) { $0.isExpired(at: now) }
        } else if change is RecordToken {
            guard Table.storedTokens.isCommonHalfFull(in: step.state) else { return }
            let obsolete: Set<String> = obsoleteTokens(in: step.state, at: now, countMax: step.state.tokenRemovalsMax)
            for id in obsolete.sorted() { step.evictToken(id) }
        }
    }

    /// For the doctor and the metrics. Empty while there are no roles.
    static func usage(in state: TrustState) -> [TableUsage] {
        guard !state.roles.isEmpty else { return [] }
        return Table.allCases.map { table in
            TableUsage(
                "\(table.rawValue) (limit for roles)",
                table == .storedTokens ? state.unexpiredTokenCount : table.count(in: state),
                of: table.commonLimit(in: state),
                remedy: table.remedy + " At this limit, a role can add entries only within its own share.")
        }
    }

    /// The IDs of tokens that have expired or whose role was removed. The removal of a role is permanent, because the
    /// ID of a role is never reused.
    ///
    /// - Parameter countMax: the search stops at this many. Every member selects the same ones.
    static func obsoleteTokens(in state: TrustState, at now: Int64, countMax: Int) -> Set<String> {
        var ids = Set<String>(state.namedTokens.records(.expiry, in: .min...now).prefix(countMax).map(\.id))
        let usedRoles: [String] = state.namedTokens.firstOfEachRank(.role).compactMap(\.roleID)
        let removedRoles: [String] = usedRoles.filter { !state.roles.keys.contains($0) }
        for token in state.tokens(issuedThrough: removedRoles.sorted()) {
            guard ids.count < countMax else { break }
            ids.insert(token.id)
        }
        return ids
    }

    /// What a revocation of these tokens adds. Tokens that are already revoked add nothing, and API keys do not count.
    static func additions(revoking ids: [String], in state: TrustState) -> [Addition] {
        let count: Int = ids.count { !state.revokedTokens.contains($0) && !state.hasReservedRevocation($0) }
        return [Addition(to: .revokedTokens, count: count), Addition(to: .roleRevocations, count: count)]
    }
}
