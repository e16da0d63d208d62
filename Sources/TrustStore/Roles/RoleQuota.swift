import HashTreeCollections

/// Any role can add to a table until it is half full. After that, a role can add only within its `RoleShare`. The rest is
/// reserved, so that an administrator can always revoke and issue credentials.
package enum RoleQuota {
    /// The names are stored in refusals, so they never change.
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
    }

    /// Throws unless there is room for everything that a role would add with this change.
    package static func check(_ change: any Change, of roleID: String, in state: TrustState, at now: Int64)
        throws(CommandRefusal)
    {
        for (table, count) in (change as? any DelegableChange)?.additions(in: state) ?? [] where count > 0 {
            try table.checkRoom(for: count, of: roleID, in: state, at: now)
        }
    }

    /// The same for a token that is not drafted yet.
    package static func checkRoomForToken(of roleID: String, in state: TrustState, at now: Int64) throws(CommandRefusal)
    {
        try Table.storedTokens.checkRoom(of: roleID, in: state, at: now)
    }

    /// Removes the records that `check` does not count.
    static func makeRoom(for change: any Change, in step: inout Step) {
        if change is NewAddToken, step.state.supports(.roleShares),
            step.state.addTokens.count >= Table.addTokens.commonLimit(in: step.state)
        {
            let now: Int64 = step.now
            step.removeAll(AddTokenRecord.self) { $0.isExpired(at: now) }
        }
        guard change is RecordToken, step.state.namedTokens.count >= Table.storedTokens.commonLimit(in: step.state)
        else { return }
        let obsolete: Set<String> = obsoleteTokens(in: step.state, at: step.now, countMax: step.state.tokenRemovalsMax)
        for id in obsolete.sorted() { step.removeToken(id) }
    }

    /// For the doctor and the metrics. Empty while there are no roles.
    static func usage(in state: TrustState) -> [TableUsage] {
        guard !state.roles.isEmpty else { return [] }
        let remedy: String =
            "Remove entries that are no longer needed. At this limit, "
            + (state.supports(.roleShares)
                ? "a role can add entries only within its own share." : "only administrators can add entries.")
        return Table.allCases.map { table in
            TableUsage(
                "\(table.rawValue) (limit for roles)", table.count(in: state), of: table.commonLimit(in: state),
                remedy: remedy)
        }
    }

    /// The IDs of tokens that have expired or whose role was removed. They can never be accepted again, because the ID of a role is
    /// never reused.
    ///
    /// - Parameter countMax: the search stops at this many. Every member selects the same ones.
    static func obsoleteTokens(in state: TrustState, at now: Int64, countMax: Int) -> Set<String> {
        var ids = Set<String>(state.namedTokens.records(.expiry, in: .min...now).prefix(countMax).map(\.id))
        let removedRoles: [String] = state.namedTokens.firstOfEachRank(.role).compactMap(\.roleID).filter {
            !state.roles.keys.contains($0)
        }
        for token in state.tokens(issuedThrough: removedRoles.sorted()) {
            guard ids.count < countMax else { break }
            ids.insert(token.id)
        }
        return ids
    }

    static func revoking(_ ids: [String], in state: TrustState) -> [(Table, Int)] {
        let count: Int = ids.count { !state.revokedTokens.contains($0) }
        return [(.revokedTokens, count), (.roleRevocations, count)]
    }
}

extension RoleQuota.Table {
    func limit(in state: TrustState) -> Int {
        switch self {
        case .storedTokens: state.namedTokensMax
        case .certificates: StateLimits.certificatesMax
        case .issuedCertificates: StateLimits.issuedCertificatesMax
        case .addTokens: StateLimits.addTokensMax
        case .revokedTokens: StateLimits.revocationsMax
        case .roleRevocations: RoleRevocationRecord.countMax
        case .broadRevocations: StateLimits.broadRevocationsMax
        case .suspensions: SuspensionRecord.countMax
        case .clusterList: state.clusterListBytesMax
        }
    }

    /// Up to this size of the table, any role can add to it.
    func commonLimit(in state: TrustState) -> Int { limit(in: state) / 2 }

    /// The permission with which a role adds to the table.
    var permission: RolePermission {
        switch self {
        case .storedTokens: .tokens
        case .certificates, .issuedCertificates, .addTokens: .certificates
        case .revokedTokens, .roleRevocations, .broadRevocations, .clusterList, .suspensions: .revoke
        }
    }

    func count(in state: TrustState) -> Int {
        switch self {
        case .storedTokens: state.namedTokens.count
        case .certificates: state.certificates.count
        case .issuedCertificates: state.issuedCertificates.count
        case .addTokens: state.addTokens.count
        case .revokedTokens: state.revokedTokens.count
        case .roleRevocations: state[RoleRevocationRecord.self].count
        case .broadRevocations: state.broadRevocations.count
        case .suspensions: state.suspensions.count
        case .clusterList: state.clusterList?.usedBytes ?? 0
        }
    }

    func checkRoom(for added: Int = 1, of roleID: String, in state: TrustState, at now: Int64) throws(CommandRefusal) {
        let commonLimit: Int = commonLimit(in: state)
        let excess: Int = count(in: state) + added - commonLimit
        guard excess > 0 else { return }
        let total: Int = count(in: state) - obsoleteCount(upTo: excess, in: state, at: now) + added
        guard total > commonLimit else { return }
        guard state.supports(.roleShares) else {
            throw CommandRefusal(
                .limitReached,
                "roles cannot raise the number of \(rawValue) above \(commonLimit); the rest is reserved for administrators"
            )
        }
        let ceiling: Int = RoleShare.ceiling(of: self, in: state)
        guard total <= ceiling else {
            throw CommandRefusal(.roleReserveReached, arguments: [rawValue, String(ceiling)])
        }
        let share: Int = RoleShare.size(of: self, in: state)
        guard RoleShare.count(in: self, of: roleID, upTo: share, in: state, at: now) + added <= share else {
            throw CommandRefusal(.roleShareFull, arguments: [rawValue, String(share)])
        }
    }

    /// The records that `RoleQuota.makeRoom` removes.
    private func obsoleteCount(upTo countMax: Int, in state: TrustState, at now: Int64) -> Int {
        switch self {
        case .storedTokens: RoleQuota.obsoleteTokens(in: state, at: now, countMax: countMax).count
        case .addTokens where state.supports(.roleShares):
            state.addTokens.values.count { $0.isExpired(at: now) }
        default: 0
        }
    }
}
