import HashTreeCollections

/// Assigns the revocation of a token to the role that made it, or else to the role that issued the token. It is removed
/// together with the revocation.
///
/// This is a table of its own, because `RevocationTable` packs millions of revocations and few of them have a role.
struct RoleRevocationRecord: Sendable, Equatable {
    static let countMax: Int = 1_000_000
    /// Revocations of API keys never expire. Beyond this size, they get no record, so that roles can still revoke JWTs.
    static let countWithKeysMax: Int = countMax * 3 / 8

    var tokenID: String = ""
    var roleID: String = ""
}

extension RoleRevocationRecord: TableRow {
    static let collection = StateCollection("role_revocations")
    static let indexes: [TableIndex<Self>] = [byRole]
    static let byRole = TableIndex<Self>("token revocations by role") { IndexRank(hashing: $0.roleID) }
    var key: String { tokenID }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("token_id", &tokenID)
        visit("role_id", &roleID)
    }
}

extension TrustState {
    /// The role to which the revocation of this token belongs.
    package func roleID(ofRevokedToken id: String) -> String? { self[RoleRevocationRecord.self][id]?.roleID }
}

extension Step {
    /// Counts a new revocation in the share of the acting role, or else of the role that issued the token.
    ///
    /// - Parameter issuingRoleID: the role that issued the token, if the caller knows it. Otherwise, it is taken from
    ///   the token's record.
    mutating func assignRevocation(ofToken id: String, issuedThrough issuingRoleID: String?) {
        let responsibleRoleID: String? = roleID ?? issuingRoleID ?? state.namedTokens[id]?.roleID
        guard let owner: String = shareOwner(responsibleRoleID) else { return }
        // A full table never prevents a revocation. `RoleQuota` stops roles before that.
        let limit: Int =
            state.hasReservedRevocation(id) ? RoleRevocationRecord.countWithKeysMax : RoleRevocationRecord.countMax
        guard state[RoleRevocationRecord.self].count < limit else { return }
        put(RoleRevocationRecord(tokenID: id, roleID: owner))
    }
}
