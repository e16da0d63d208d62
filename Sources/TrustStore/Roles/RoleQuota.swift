import HashTreeCollections

/// Roles can add to a table only until it is half full. The other half is reserved, so that an administrator can always
/// revoke and issue credentials.
package enum RoleQuota {
    enum Table: String, CaseIterable {
        case storedTokens = "stored tokens"
        case certificates = "trusted certificates"
        case issuedCertificates = "issued certificates"
        case addTokens = "enrollment tokens"
        case revokedTokens = "revoked tokens"
        case broadRevocations = "subject and certificate revocations"
        case clusterList = "bytes in the cluster's CRL"
    }

    /// Throws unless there is room for everything that a role would add with this change.
    package static func check(_ change: any Change, in state: TrustState, at now: Int64) throws(CommandRefusal) {
        for (table, count) in additions(of: change, in: state) where count > 0 {
            try table.checkRoom(for: count, in: state, at: now)
        }
    }

    /// The same for a token that is not drafted yet.
    package static func checkRoomForToken(in state: TrustState, at now: Int64) throws(CommandRefusal) {
        try Table.storedTokens.checkRoom(in: state, at: now)
    }

    /// Removes the records that `check` does not count.
    static func makeRoom(for change: any Change, in step: inout Step) {
        guard change is RecordToken, step.state.namedTokens.count >= Table.storedTokens.share else { return }
        for id in obsoleteTokens(in: step.state, at: step.now).sorted() { step.remove(NamedTokenRecord.self, id) }
    }

    /// For the doctor and the metrics. Empty while there are no roles.
    static func usage(in state: TrustState) -> [TableUsage] {
        guard !state.roles.isEmpty else { return [] }
        return Table.allCases.map { table in
            TableUsage(
                "\(table.rawValue) (limit for roles)", table.count(in: state), of: table.share,
                remedy: "Remove entries that are no longer needed. At this limit, only administrators can add entries.")
        }
    }

    /// The IDs of tokens that have expired or whose role was removed. They can never be accepted again, because the ID of a role is
    /// never reused.
    static func obsoleteTokens(in state: TrustState, at now: Int64) -> Set<String> {
        var ids: Set<String> = Set(state.records(NamedTokenRecord.byExpiry, below: now + 1).map(\.id))
        var previous = IndexRank(.min)
        // Visits one token of each role.
        while let token: NamedTokenRecord = state.records(NamedTokenRecord.byRole, from: { previous < $0.rank })
            .makeIterator().next(), let roleID: String = token.roleID
        {
            previous = IndexRank(hashing: roleID)
            guard !state.roles.keys.contains(roleID) else { continue }
            ids.formUnion(state.records(NamedTokenRecord.byRole, at: previous).filter { $0.roleID == roleID }.map(\.id))
        }
        return ids
    }

    private static func additions(of change: any Change, in state: TrustState) -> [(Table, Int)] {
        func revoking(_ ids: [String]) -> [(Table, Int)] {
            [(.revokedTokens, ids.count { !state.revokedTokens.contains($0) })]
        }
        switch change {
        case is RecordToken: return [(.storedTokens, 1)]
        case is IssueCertificate: return [(.certificates, 1), (.issuedCertificates, 1)]
        case is NewAddToken: return [(.addTokens, 1)]
        case let removal as RemoveCertificate: return removal.until == nil ? [] : [(.broadRevocations, 1)]
        case let revocation as RevokeToken: return revoking([revocation.tokenID])
        case let revocation as RevokeTokens: return revoking(revocation.tokens.map(\.id))
        case let removal as RemoveNamedToken: return revoking([removal.id])
        case let revocation as Revoke:
            if StackedRevocations.applies(to: revocation.target(at: 0), in: state) { return [(.broadRevocations, 1)] }
            guard state.broadRevocations[revocation.target(at: 0).name] == nil else { return [] }
            if case .certificate(let fingerprint) = revocation.target, state.issuedCertificates[fingerprint] != nil {
                return [(.broadRevocations, 1), (.clusterList, 1)]
            }
            return [(.broadRevocations, 1)]
        default: return []
        }
    }
}

extension RoleQuota.Table {
    /// Half of the table's limit.
    var share: Int {
        switch self {
        case .storedTokens: StateLimits.namedTokensMax / 2
        case .certificates: StateLimits.certificatesMax / 2
        case .issuedCertificates: StateLimits.issuedCertificatesMax / 2
        case .addTokens: StateLimits.addTokensMax / 2
        case .revokedTokens: StateLimits.revocationsMax / 2
        case .broadRevocations: StateLimits.broadRevocationsMax / 2
        case .clusterList: StateLimits.clusterListBytesMax / 2
        }
    }

    func count(in state: TrustState) -> Int {
        switch self {
        case .storedTokens: state.namedTokens.count
        case .certificates: state.certificates.count
        case .issuedCertificates: state.issuedCertificates.count
        case .addTokens: state.addTokens.count
        case .revokedTokens: state.revokedTokens.count
        case .broadRevocations: state.broadRevocations.count
        case .clusterList: state.clusterList?.byteCount ?? 0
        }
    }

    func checkRoom(for added: Int = 1, in state: TrustState, at now: Int64) throws(CommandRefusal) {
        guard count(in: state) + added > share else { return }
        if self == .storedTokens, count(in: state) - RoleQuota.obsoleteTokens(in: state, at: now).count + added <= share
        {
            return
        }
        throw CommandRefusal(
            .limitReached,
            "roles cannot raise the number of \(rawValue) above \(share); the rest is reserved for administrators")
    }
}
