import HashTreeCollections

// The indexes of OAuth clients and certificates, and the ordered lists that they provide. The sequences are lazy.

extension OAuthClientRecord {
    static let indexes: [TableIndex<Self>] = [byCreation, byChosenID]
    static let byChosenID = TableIndex<Self>("clients by chosen ID") { $0.chosenID.map(IndexRank.init(hashing:)) }
    static let byCreation = TableIndex<Self>("clients by creation") { IndexRank($0.createdAt) }
}

extension TrustedCertificateRecord {
    static let indexes: [TableIndex<Self>] = [
        byFingerprint, byName, byRole, byRenewalPrefix, byIssuers, renamed, replaced,
    ]
    static let byRole = TableIndex<Self>("certificates by role") { $0.roleID.map(IndexRank.init(hashing:)) }
    /// Records with the same rank are sorted by their key, which is the fingerprint.
    static let byFingerprint = TableIndex<Self>("certificates by fingerprint") { _ in IndexRank(0) }
    static let byName = TableIndex<Self>("certificates by name") { IndexRank(hashing: $0.name) }
}

extension IssuedCertificateRecord {
    static let indexes: [TableIndex<Self>] = [byExpiry, byRole, byIssuers, byFingerprint, bySubject]
    static let byRole = TableIndex<Self>("issued certificates by role") { $0.roleID.map(IndexRank.init(hashing:)) }
    static let byExpiry = TableIndex<Self>("issued certificates by expiry") { IndexRank($0.expiresAt) }
}

extension TrustState {
    /// OAuth clients, sorted by creation time and then by ID.
    package func clientsByCreation(
        after last: OAuthClientRecord? = nil, newestFirst: Bool = false
    ) -> AnySequence<OAuthClientRecord> {
        records(OAuthClientRecord.byCreation, after: last, isDescending: newestFirst)
    }

    /// Trusted certificates, sorted by fingerprint. The first one is not less than `start`, which may be a prefix.
    package func certificatesByFingerprint(from start: String = "") -> AnySequence<TrustedCertificateRecord> {
        records(TrustedCertificateRecord.byFingerprint) { $0.key >= start }
    }

    /// Sorted by fingerprint.
    package func certificates(named name: String) -> [TrustedCertificateRecord] {
        records(TrustedCertificateRecord.byName, at: IndexRank(hashing: name)).filter { $0.name == name }
    }

    /// The records that `ForgetIssuedCertificates` may remove.
    package func forgettableCertificates(at now: Int64) -> AnySequence<IssuedCertificateRecord> {
        records(IssuedCertificateRecord.byExpiry, below: now - IssuedCertificateRecord.keptSeconds)
    }
}
