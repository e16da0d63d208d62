internal import HashTreeCollections
internal import TrustStore

/// The certificates of a view as access items: trust store entries, issued certificates without an entry, and deleted
/// administrators. There can be 100,000 of them, so callers select candidates through indexes and then filter those.
struct CertificateItems: Sendable {
    private let view: TokenView
    private let now: Int64
    /// The deleted entries that could issue credentials, by fingerprint.
    private var deletedEntries: [String: StoredItem] = [:]

    init(in view: TokenView, at now: Int64) {
        self.view = view
        self.now = now
        for record in view.state.trustChanges where record.kind == .deletedCertificate {
            deletedEntries[record.id] = StoredItem(deleted: .certificate, record)
        }
    }

    var all: [StoredItem] {
        items(Set(view.state.certificates.keys).union(view.state.issuedCertificates.keys).union(deletedEntries.keys))
    }

    func items(_ fingerprints: Set<String>) -> [StoredItem] { fingerprints.compactMap(item) }

    /// Includes every certificate that the text identifies by a name or by a fingerprint.
    func candidates(for identifier: Identifier) -> Set<String> {
        let state: TrustState = view.state
        var found = Set<String>(state.fingerprints(named: identifier.text))
        found.formUnion(deletedEntries.values.filter { $0.name == identifier.text }.map(\.id))
        guard let digits: String = identifier.digits else { return found }
        found.formUnion(state.fingerprints(beginningWith: digits))
        found.formUnion(deletedEntries.keys)
        found.formUnion(state.replacedCertificates.map(\.fingerprint))
        // No index has the earlier fingerprints of renewed entries. A current fingerprint is not one of them.
        if state.certificates[digits] == nil { found.formUnion(state.renewableCertificates.map(\.fingerprint)) }
        return found
    }

    /// The certificates that may descend from a principal which their traces do not name. The traces of deleted entries
    /// have no index, so those are included too.
    ///
    /// - Parameter time: the last second in which a trace can be incomplete. A certificate with an empty trace is
    ///   included regardless of its age.
    func untraced(through time: Int64) -> Set<String> {
        var found = Set<String>(deletedEntries.keys)
        for trace in view.state.certificateTraces {
            let untracedUntil: Int64 = trace.isEmpty ? .max : time
            found.formUnion(view.state.fingerprints(withPrincipalsOf: trace, createdThrough: untracedUntil))
        }
        return found
    }

    /// Prefers the trust store entry, then the record of an issued certificate, and then that of a deleted entry.
    private func item(_ fingerprint: String) -> StoredItem? {
        let state: TrustState = view.state
        if let record: TrustedCertificateRecord = state.certificates[fingerprint] {
            return StoredItem(
                kind: .certificate, id: record.fingerprint, name: record.name, createdAt: record.createdAt,
                createdBy: record.createdBy, trace: record.trace)
        }
        let deletedEntry: StoredItem? = deletedEntries[fingerprint]
        guard let record: IssuedCertificateRecord = state.issuedCertificates[fingerprint],
            state.certificateEntry(everNamed: fingerprint) == nil
        else { return deletedEntry }
        // Its entry may still exist under a newer fingerprint.
        if record.isSuperseded, record.expiresAt < now { return deletedEntry }
        return StoredItem(
            kind: .certificate, id: fingerprint, name: record.subject, scopes: deletedEntry?.scopes,
            createdAt: record.issuedAt, createdBy: record.issuedBy, trace: record.trace, expiresAt: record.expiresAt,
            isDeleted: true, firstFingerprint: deletedEntry?.firstFingerprint)
    }
}
