import HashTreeCollections

// The indexes of stored tokens, OAuth clients and certificates, and the ordered lists that they provide. The sequences are lazy.

extension NamedTokenRecord {
    static let indexes: [TableIndex<Self>] = [byCreation, byName, byExpiry, byRole]
    static let byCreation = TableIndex<Self>("tokens by creation") { IndexRank($0.createdAt) }
    static let byName = TableIndex<Self>("tokens by name") { IndexRank(hashing: $0.name) }
    static let byExpiry = TableIndex<Self>("tokens by expiry") { IndexRank($0.expiresAt) }
    static let byRole = TableIndex<Self>("tokens by role") { $0.roleID.map(IndexRank.init(hashing:)) }
}

extension OAuthClientRecord {
    static let indexes: [TableIndex<Self>] = [byCreation]
    static let byCreation = TableIndex<Self>("clients by creation") { IndexRank($0.createdAt) }
}

extension TrustedCertificateRecord {
    static let indexes: [TableIndex<Self>] = [byFingerprint, byName, byRole, byRenewalPrefix]
    static let byRole = TableIndex<Self>("certificates by role") { $0.roleID.map(IndexRank.init(hashing:)) }
    static let byFingerprint = TableIndex<Self>("certificates by fingerprint") { _ in IndexRank(0) }
    static let byName = TableIndex<Self>("certificates by name") { IndexRank(hashing: $0.name) }
}

extension IssuedCertificateRecord {
    static let indexes: [TableIndex<Self>] = [byExpiry, byRole]
    static let byRole = TableIndex<Self>("issued certificates by role") { $0.roleID.map(IndexRank.init(hashing:)) }
    static let byExpiry = TableIndex<Self>("issued certificates by expiry") { IndexRank($0.expiresAt) }
}

extension TrustState {
    /// Stored tokens, sorted by creation time and then by ID.
    package func tokensByCreation(after last: NamedTokenRecord? = nil, newestFirst: Bool = false) -> AnySequence<
        NamedTokenRecord
    > {
        records(NamedTokenRecord.byCreation, after: last, isDescending: newestFirst)
    }

    /// Stored tokens that expire after `time`, sorted by expiry time and then by ID.
    package func tokensByExpiry(after time: Int64) -> AnySequence<NamedTokenRecord> {
        records(NamedTokenRecord.byExpiry) { $0.rank.major > time }
    }

    /// In the order of `tokensByCreation`.
    package func tokens(withNameOrID text: String, after last: NamedTokenRecord? = nil) -> AnySequence<NamedTokenRecord>
    {
        var found: [NamedTokenRecord] = records(NamedTokenRecord.byName, at: IndexRank(hashing: text)).filter {
            $0.name == text
        }
        if let token: NamedTokenRecord = namedTokens[text], token.name != text { found.append(token) }
        if let last { found.removeAll { ($0.createdAt, $0.id) <= (last.createdAt, last.id) } }
        return AnySequence(found.sorted { ($0.createdAt, $0.id) < ($1.createdAt, $1.id) })
    }

    /// The stored tokens that were issued through a role, sorted by ID.
    package func tokens(issuedThrough roleID: String) -> [NamedTokenRecord] {
        records(NamedTokenRecord.byRole, at: IndexRank(hashing: roleID)).filter { $0.roleID == roleID }
    }

    /// OAuth clients, sorted by creation time and then by ID.
    package func clientsByCreation(after last: OAuthClientRecord? = nil, newestFirst: Bool = false) -> AnySequence<
        OAuthClientRecord
    > {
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
