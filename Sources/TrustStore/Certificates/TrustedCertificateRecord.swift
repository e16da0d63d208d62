import HashTreeCollections
package import Raft

/// The purpose of a trusted certificate. Member certificates are stored in member records, not in the trust store.
package enum TrustedCertificateType: String, Sendable, Hashable, CaseIterable, FieldValue {
    /// Authenticates its owner, over mTLS and through tokens signed with its key.
    case client
    /// Can only read metrics, and only over mTLS.
    case metrics
}

/// A trust store entry. The certificate is trusted regardless of who issued it.
///
/// Its validity period is in `certificate` and is checked on each use.
package struct TrustedCertificateRecord: Sendable, Equatable {
    /// The certificate and its current settings. They have the same fields as the change that adds a certificate.
    var entry = NewCertificate()
    /// The secret hash of the enrollment token that added the certificate. Nil if no token added the current
    /// certificate. It lets a client that missed the response redeem the same token with the same certificate again.
    package var tokenHash: [UInt8]?
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    /// The entry's earlier names, by which it can still be revoked.
    package var previousNames: [String] = []
    /// The index of the log entry that last changed the record. It does not change unless the record does.
    package var version = LogIndex.zero
    /// Nil unless the owner has replaced the certificate that was originally trusted.
    package var renewal: Renewal?
    /// The day of the last recorded use, or nil if none is recorded. Updating it does not change `version`.
    package var lastUsedOn: UTCDay?
    /// The lifetime of each certificate that the owner may get from the cluster CA. Nil if the owner may get none.
    package var renewsForSeconds: Int64?
    /// True if the role in `roleID` made the certificate renewable. It then renews only while that role allows it.
    package var isRenewedThroughRole: Bool = false
    /// Nil until the cluster CA has renewed the certificate.
    package var history: RenewalHistory?
    /// The entry's current fingerprint, if this record represents its previous certificate. Not stored.
    package internal(set) var successor: String?
    /// The role through which it was issued or enrolled. The entry outlives that role.
    package var roleID: String?

    package var fingerprint: String { entry.fingerprint }
    package var certificate: [UInt8] { entry.certificate }
    package var type: TrustedCertificateType { entry.type }
    package var name: String { entry.name }
    package var summary: String { entry.summary }
    package var isRestricted: Bool { entry.isRestricted }
    package var projects: [String] { entry.projects }

    /// A synthetic entry for a certificate that a trusted CA accepts and that has no entry of its own.
    package init(admitted entry: NewCertificate, by authority: AuthorityRecord) {
        self.entry = entry
        createdAt = authority.createdAt
        createdBy = authority.fingerprint
        version = authority.version
    }
}

extension TrustedCertificateRecord: TableRow {
    static let collection = StateCollection.certificates
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, TrustedCertificateRecord>>? { \.certificates }
    var key: String { fingerprint }
    mutating func willBeStored(by index: LogIndex) { version = index }

    init() {}

    init(entry: NewCertificate, tokenHash: [UInt8]?, createdAt: Int64, createdBy: String) {
        self.entry = entry
        self.tokenHash = tokenHash
        self.createdAt = createdAt
        self.createdBy = createdBy
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        entry.fields(&visit)
        visit("token_hash", &tokenHash)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("previous_names", &previousNames, absent: [], max: PreviousNames.countMax)
        visit("version", &version)
        visit("renewal", &renewal)
        visit("last_used_on", &lastUsedOn)
        visit("renews_for_seconds", &renewsForSeconds)
        visit("history", &history)
        visit("role_id", &roleID)
        visit("is_renewed_through_role", &isRenewedThroughRole, absent: false)
    }
}
