import HashTreeCollections

// The indexes that find certificates for a revocation without a scan. Each lookup returns fingerprints, and covers both
// trust store entries and the records of issued certificates.

extension TrustedCertificateRecord {
    static let byIssuers: TableIndex<Self> = TableIndex("certificates by issuers") {
        IndexRank($0.trace.principalsHash, $0.createdAt)
    }
    /// Every included record has the same rank, so this index and `replaced` are subsets that are sorted by key.
    static let renamed: TableIndex<Self> = TableIndex("renamed certificates") {
        $0.previousNames.isEmpty ? nil : IndexRank(0)
    }
    static let replaced: TableIndex<Self> = TableIndex("certificates that their holders replaced") {
        $0.renewal == nil ? nil : IndexRank(0)
    }
}

extension IssuedCertificateRecord {
    static let byIssuers: TableIndex<Self> = TableIndex("issued certificates by issuers") {
        IndexRank($0.trace.principalsHash, $0.issuedAt)
    }
    static let byFingerprint: TableIndex<Self> = TableIndex("issued certificates by fingerprint") { _ in IndexRank(0) }
    static let bySubject: TableIndex<Self> = TableIndex("issued certificates by subject") {
        IndexRank(hashing: $0.subject)
    }
}

extension IssuanceTrace {
    /// Equal for traces that have the same principals in the same order. It differs between processes.
    fileprivate var principalsHash: Int64 { Int64(steps.map(\.principal).hashValue) }
}

extension TrustState {
    /// The certificates that have or had this name.
    package func fingerprints(named name: String) -> [String] {
        let renamed = records(TrustedCertificateRecord.renamed).filter { $0.previousNames.contains(name) }
        let issued = records(IssuedCertificateRecord.bySubject, at: IndexRank(hashing: name))
        return (certificates(named: name) + renamed).map(\.fingerprint) + issued.map(\.fingerprint)
    }

    /// The certificates whose fingerprints have this prefix.
    package func fingerprints(beginningWith digits: String) -> [String] {
        let entries = certificatesByFingerprint(from: digits).lazy.map(\.fingerprint)
        let issued = records(IssuedCertificateRecord.byFingerprint) { $0.key >= digits }.lazy.map(\.fingerprint)
        return Array(entries.prefix { $0.hasPrefix(digits) }) + issued.prefix { $0.hasPrefix(digits) }
    }

    /// The entries whose owners have replaced the certificate with one of their own.
    package var replacedCertificates: AnySequence<TrustedCertificateRecord> {
        records(TrustedCertificateRecord.replaced)
    }

    /// The entries that the cluster CA has renewed or may renew.
    package var renewableCertificates: AnySequence<TrustedCertificateRecord> {
        records(TrustedCertificateRecord.byRenewalPrefix)
    }

    /// One trace for each combination of principals above a certificate, in no particular order.
    package var certificateTraces: [IssuanceTrace] {
        firstOfEachGroup(TrustedCertificateRecord.byIssuers).map(\.trace)
            + firstOfEachGroup(IssuedCertificateRecord.byIssuers).map(\.trace)
    }

    /// The certificates whose traces have the same principals as this one, and that were created up to this second.
    package func fingerprints(withPrincipalsOf trace: IssuanceTrace, createdThrough time: Int64) -> [String] {
        let entries = records(TrustedCertificateRecord.byIssuers, inGroup: trace.principalsHash)
        let issued = records(IssuedCertificateRecord.byIssuers, inGroup: trace.principalsHash)
        return entries.prefix { $0.createdAt <= time }.map(\.fingerprint)
            + issued.prefix { $0.issuedAt <= time }.map(\.fingerprint)
    }

    private func firstOfEachGroup<Record: TableRow>(_ index: TableIndex<Record>) -> [Record]
    where Record.Key == String {
        let tree: SortedTree<IndexEntry> = indexes[index.name]
        guard let first: IndexEntry = tree.first(from: { _ in true }) else { return [] }
        let table: TreeDictionary<String, Record> = self[Record.self]
        let groupStarts = sequence(first: first) { previous in tree.first { $0.rank.major > previous.rank.major } }
        return groupStarts.compactMap { table[$0.key] }
    }
}
