import HashTreeCollections
package import Raft

/// Records who changed a source of trust. Such a change can give access that revoking a credential does not remove, so
/// a revocation reports it. The record outlives its resource and the retention of the audit log.
package struct TrustChangeRecord: Sendable, Equatable {
    package enum Kind: String, Sendable, FieldValue {
        /// A resource of this kind was added or changed. `backup` is a download, and `revocation` is a withdrawal.
        case authority, issuer, role, key, client, certificate, backup, settings, revocation
        case serverCertificate = "server_certificate"
        /// A join token was redeemed. The trace is the token's.
        case member
        /// An enrollment token was redeemed. The trace is the token's, `id` is its role, and `name` is the fingerprint.
        case enrollment
        /// A credential that could issue others was deleted. It remains identifiable, so an attacker cannot hide it.
        case deletedToken = "deleted_token"
        case deletedCertificate = "deleted_certificate"
        case deletedClient = "deleted_client"
        /// Keeps only the name of a client that held a role, for the audit log.
        case deletedRoleClient = "deleted_role_client"
        /// A revoked credential or owner had the same name as a trusted CA, or as an owner at an issuer. Repeating that
        /// revocation must not reach the namesake.
        case revokedName = "revoked_name"
        case revokedCertificateName = "revoked_certificate_name"
        case revokedOwnerName = "revoked_owner_name"
        /// A suspended subject was resumed.
        case resumption
        /// Changes up to this time may have no record.
        case gap
    }

    /// Beyond this number, the oldest record is replaced with a gap.
    static let countMax: Int = 20_000

    /// There is at most one gap record, because it is always stored with index zero.
    fileprivate static let gapKey: String = TrustChangeRecord(kind: .gap).key

    package var kind: Kind = .gap
    package var id: String = ""
    package var name: String = ""
    /// The subject of a deleted token.
    package var subject: String?
    /// The fingerprint of a deleted certificate before its first renewal.
    package var firstFingerprint: String?
    package var changedAt: Int64 = 0
    package var changedBy: String = ""
    package var trace = IssuanceTrace()
    package var index: LogIndex = .zero
}

extension TrustChangeRecord: TableRow {
    static let collection = StateCollection("trust_changes")
    static let indexes: [TableIndex<Self>] = [byAge, byResource]
    static let byAge = TableIndex<Self>("trust changes by age") {
        $0.kind == .gap ? nil : IndexRank(Int64(clamping: $0.index.rawValue))
    }
    static let byResource = TableIndex<Self>("trust changes by resource") { IndexRank(hashing: $0.identity) }

    var key: String { "\(kind.rawValue):\(index.rawValue)" }
    /// A later change replaces an earlier one that the same principals made to the same resource.
    var identity: String { trace.steps.reduce("\(kind.rawValue) \(id)") { "\($0) \($1.principal)" } }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("kind", &kind)
        visit("id", &id, absent: "")
        visit("name", &name, absent: "")
        visit("subject", &subject)
        visit("first_fingerprint", &firstFingerprint)
        visit("changed_at", &changedAt)
        visit("changed_by", &changedBy, absent: "")
        visit("trace", &trace, absent: IssuanceTrace())
        visit("index", &index)
    }
}

extension TrustState {
    /// Oldest first.
    package var trustChanges: AnySequence<TrustChangeRecord> { records(TrustChangeRecord.byAge) }

    /// The record that outlives a revoked credential with this name. Nil unless the name has another meaning.
    func remnant(_ kind: TrustChangeRecord.Kind = .revokedName, named name: String?, hasOtherNamesake: Bool = false)
        -> TrustChangeRecord?
    {
        guard let name, follows(.revokedNames) else { return nil }
        guard hasOtherNamesake || authorities.values.contains(where: { $0.name == name }) else { return nil }
        return TrustChangeRecord(kind: kind, id: name, name: name)
    }

    /// Changes up to this second can be missing from `trustChanges`. Nil if none is missing.
    package var trustChangesMissingUntil: Int64? { self[TrustChangeRecord.self][TrustChangeRecord.gapKey]?.changedAt }
}
