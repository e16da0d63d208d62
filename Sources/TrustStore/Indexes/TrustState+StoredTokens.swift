import HashTreeCollections

// The indexes of stored tokens, and the lists that they provide. The sequences are lazy.

extension NamedTokenRecord {
    static let indexes: [TableIndex<Self>] = [
        byCreation, byName, bySubject, byExpiry, byRole, byIssuer, byStatusIndex, byCertificate, administrators,
        byRotatedSecret, byPreviousSecret,
    ]
    static let byCreation = TableIndex<Self>("tokens by creation") { IndexRank($0.createdAt) }
    static let byName = TableIndex<Self>("tokens by name") { IndexRank(hashing: $0.name, then: $0.createdAt) }
    static let bySubject = TableIndex<Self>("tokens by subject") { IndexRank(hashing: $0.subject, then: $0.createdAt) }
    static let byExpiry = TableIndex<Self>("tokens by expiry") { $0.neverExpires ? nil : IndexRank($0.expiresAt) }
    static let byRole = TableIndex<Self>("tokens by role") { record in
        record.roleID.map { IndexRank(hashing: $0, then: record.createdAt) }
    }
    /// Groups the tokens that have the same creator and the same principals in their traces.
    static let byIssuer = TableIndex<Self>("tokens by issuer") { record in
        var hasher = Hasher()
        hasher.combine(bytesOf: record.createdBy)
        for step in record.trace.steps { hasher.combine(step.principal) }
        return IndexRank(Int64(hasher.finalize()), record.createdAt)
    }
    /// API keys are not in status lists.
    static let byStatusIndex = TableIndex<Self>("signed tokens") { $0.apiKey == nil ? IndexRank($0.statusIndex) : nil }
    static let byCertificate = TableIndex<Self>("tokens by certificate") {
        $0.certificateFingerprint.map(IndexRank.init(hashing:))
    }
    static let administrators = TableIndex<Self>("admin tokens") { $0.scopes.contains("admin") ? IndexRank(0) : nil }
    /// The first secret of a key is found by its ID. Only an imported key that was never rotated has no prefix.
    static let byRotatedSecret = TableIndex<Self>("keys by rotated secret") { record in
        record.apiKey.flatMap { $0.prefix == nil || $0.hash.tokenID == record.id ? nil : $0.hash.rank }
    }
    static let byPreviousSecret = TableIndex<Self>("keys by previous secret") { $0.apiKey?.previousSecret?.hash.rank }
}

extension TrustState {
    /// Stored tokens, sorted by creation time and then by ID.
    package func tokensByCreation(after last: NamedTokenRecord? = nil, newestFirst: Bool = false) -> AnySequence<
        NamedTokenRecord
    > {
        records(NamedTokenRecord.byCreation, after: last, isDescending: newestFirst)
    }

    /// Stored tokens that expire after `time`, sorted by expiry time and then by ID. Keys without an expiry are omitted.
    package func tokensByExpiry(after time: Int64) -> AnySequence<NamedTokenRecord> {
        records(NamedTokenRecord.byExpiry) { $0.rank.major > time }
    }

    /// In the order of `tokensByCreation`.
    package func tokens(withNameOrID text: String, after last: NamedTokenRecord? = nil) -> AnySequence<NamedTokenRecord>
    {
        let named = AnySequence(tokens(NamedTokenRecord.byName, text, after: last).lazy.filter { $0.name == text })
        guard let token: NamedTokenRecord = namedTokens[text], token.name != text, last?.precedes(token) ?? true else {
            return named
        }
        return AnySequence { MergedSequence([named, AnySequence([token])]) { $0.precedes($1) } }
    }

    /// In the order of `tokensByCreation`.
    package func tokens(ofSubject subject: String, after last: NamedTokenRecord? = nil, newestFirst: Bool = false)
        -> AnySequence<NamedTokenRecord>
    {
        AnySequence(
            tokens(NamedTokenRecord.bySubject, subject, after: last, newestFirst).lazy.filter { $0.subject == subject })
    }

    /// The stored tokens that were issued through these roles, in the order of `tokensByCreation`.
    package func tokens(issuedThrough roleIDs: [String], after last: NamedTokenRecord? = nil, newestFirst: Bool = false)
        -> AnySequence<NamedTokenRecord>
    {
        let lists: [AnySequence<NamedTokenRecord>] = roleIDs.map { id in
            AnySequence(tokens(NamedTokenRecord.byRole, id, after: last, newestFirst).lazy.filter { $0.roleID == id })
        }
        return AnySequence { MergedSequence(lists) { newestFirst ? $1.precedes($0) : $0.precedes($1) } }
    }

    package func tokens(boundTo fingerprint: String) -> [NamedTokenRecord] {
        records(NamedTokenRecord.byCertificate, at: IndexRank(hashing: fingerprint)).filter {
            $0.certificateFingerprint == fingerprint
        }
    }

    /// The stored tokens that are not API keys and whose status index is in the range.
    package func signedTokens(withStatusIndexIn range: Range<Int64> = 0..<Int64.max) -> AnySequence<NamedTokenRecord> {
        let rest = records(NamedTokenRecord.byStatusIndex) { $0.rank.major >= range.lowerBound }
        return AnySequence(rest.lazy.prefix { $0.statusIndex < range.upperBound })
    }

    package var administratorTokens: AnySequence<NamedTokenRecord> { records(NamedTokenRecord.administrators) }

    /// One stored token for each combination of a creator and the principals of a trace, in no particular order.
    package var oneTokenOfEachIssuer: [NamedTokenRecord] { firstOfEachGroup(NamedTokenRecord.byIssuer) }

    /// The stored tokens that have the same creator and the same principals as this one.
    package func tokens(withIssuerOf token: NamedTokenRecord) -> AnySequence<NamedTokenRecord> {
        records(NamedTokenRecord.byIssuer, inGroup: NamedTokenRecord.byIssuer.rank(token)?.major ?? 0)
    }

    private func tokens(
        _ index: TableIndex<NamedTokenRecord>, _ text: String, after last: NamedTokenRecord?,
        _ newestFirst: Bool = false
    ) -> AnySequence<NamedTokenRecord> {
        let edge: IndexEntry? = last.map { IndexEntry(rank: IndexRank(hashing: text, then: $0.createdAt), key: $0.id) }
        return records(index, inGroup: IndexRank(hashing: text).major, after: edge, isDescending: newestFirst)
    }
}

extension NamedTokenRecord {
    fileprivate func precedes(_ other: NamedTokenRecord) -> Bool { (createdAt, id) < (other.createdAt, other.id) }
}

extension Hasher {
    /// Principals are digests of bytes, so two normalizations of a name are different creators.
    fileprivate mutating func combine(bytesOf text: String) {
        unsafe text.utf8.span.withUnsafeBytes { unsafe combine(bytes: $0) }
        combine(text.utf8.count)
    }
}
