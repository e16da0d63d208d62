import HashTreeCollections

extension RoleQuota.Table {
    func limit(in state: TrustState) -> Int {
        switch self {
        case .storedTokens: state.namedTokensMax
        case .certificates: StateLimits.certificatesMax
        case .issuedCertificates: StateLimits.issuedCertificatesMax
        case .addTokens: StateLimits.addTokensMax
        case .revokedTokens: StateLimits.revocationsMax
        case .roleRevocations: RoleRevocationRecord.countMax
        case .broadRevocations: state.broadRevocationsMax
        case .suspensions: SuspensionRecord.countMax
        case .clusterList: state.clusterListBytesMax
        case .clients: StateLimits.oauthClientsMax
        }
    }

    /// Up to this size of the table, any role can add to it. That part of the table is its *common half*.
    func commonLimit(in state: TrustState) -> Int { limit(in: state) / 2 }

    func isCommonHalfFull(in state: TrustState) -> Bool { count(in: state) >= commonLimit(in: state) }

    /// The permission with which a role adds to the table.
    var permission: RolePermission {
        switch self {
        case .storedTokens: .tokens
        case .certificates, .issuedCertificates, .addTokens: .certificates
        case .revokedTokens, .roleRevocations, .broadRevocations, .clusterList, .suspensions: .revoke
        case .clients: .clients
        }
    }

    /// What to do when the table is full. It never suggests an undo, which would make credentials valid again.
    var remedy: String {
        switch self {
        case .storedTokens: "Delete the tokens and API keys that are no longer needed, with DELETE /1.0/tokens/ID."
        case .certificates, .addTokens, .clients: "Remove those that are no longer needed."
        case .issuedCertificates, .clusterList: "Issue certificates with shorter lifetimes."
        case .revokedTokens, .roleRevocations:
            "Issue JWTs with shorter lifetimes, so that their revocations expire sooner."
        case .broadRevocations:
            "Revoke API keys and tokens by their IDs instead. Do not undo revocations to make room, because their credentials would work again."
        case .suspensions: "Revoke the subjects that will not return, and then resume them."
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
        case .clients: state.oauthClients.count
        }
    }

    /// Throws unless the role may add this many entries, either to the common half or within its share. A share is the
    /// number of entries that one role can have once the common half is full.
    func checkRoom(for added: Int = 1, of roleID: String, in state: TrustState, at now: Int64) throws(CommandRefusal) {
        let commonLimit: Int = commonLimit(in: state)
        let excess: Int = count(in: state) + added - commonLimit
        guard excess > 0 else { return }
        let total: Int = count(in: state) - obsoleteCount(upTo: excess, in: state, at: now) + added
        guard total > commonLimit else { return }

        guard state.follows(.roleShares) else {
            throw CommandRefusal(
                .limitReached,
                "roles cannot raise the number of \(rawValue) above \(commonLimit); the rest is reserved for administrators"
            )
        }
        // No role can add beyond the ceiling, even within its share. The rest is reserved for administrators.
        let ceiling: Int = RoleShare.ceiling(of: self, in: state)
        guard total <= ceiling else {
            throw CommandRefusal(.roleReserveReached, arguments: [rawValue, String(ceiling)])
        }
        let share: Int = RoleShare.size(of: self, in: state)
        let used: Int = RoleShare.count(in: self, of: roleID, upTo: share, in: state, at: now)
        guard used + added <= share else {
            throw CommandRefusal(.roleShareFull, arguments: [rawValue, String(share)])
        }
    }

    /// The number of records that `RoleQuota.makeRoom` can remove.
    private func obsoleteCount(upTo countMax: Int, in state: TrustState, at now: Int64) -> Int {
        switch self {
        case .storedTokens: RoleQuota.obsoleteTokens(in: state, at: now, countMax: countMax).count
        case .addTokens where state.follows(.roleShares):
            state.addTokens.values.count { $0.isExpired(at: now) }
        default: 0
        }
    }
}
