internal import Crypto
internal import HashTreeCollections
package import TrustStore

/// What is said against certificates by name, wherever one speaks: over TLS, by a token, or as what a token is bound to.
extension TokenView {
    /// The revocation of a certificate, or of one that it was renewed from.
    func revocation(ofCertificate fingerprint: String) -> BroadRevocationRecord? {
        let revocations = state.broadRevocations
        guard !revocations.isEmpty else { return nil }
        return revocations[RevocationTarget.name(ofCertificate: fingerprint)]
            ?? revocation(beforeRenewalsOf: fingerprint)
    }

    /// For lists: by name, or by its issuer's CRL.
    package func isRevoked(_ record: TrustedCertificateRecord) -> Bool {
        // Whom a list names does not change with the time.
        revocation(ofCertificate: record.fingerprint) != nil
            || listRefusal(ofEntry: record, at: record.createdAt) == .certificateRevoked
    }

    /// The revocation of another certificate of the same entry. Revoking one of them revokes all.
    func revocation(beforeRenewalsOf fingerprint: String) -> BroadRevocationRecord? {
        guard let record = state.certificateEntry(everNamed: fingerprint),
            record.renewal != nil || record.history != nil
        else { return nil }
        let related = [record.fingerprint] + (record.history?.fingerprints ?? []) + (record.renewal?.former ?? [])
        return related.lazy.filter { $0 != fingerprint }.compactMap { [state] in
            state.broadRevocations[RevocationTarget.name(ofCertificate: $0)]
        }.first
    }

    /// The certificates whose connections must close, given those whose entry is gone or that were revoked. A renewal
    /// closes none, and a revocation closes those of the entry's other certificate too.
    package func certificatesToDisconnect(after distrusted: Set<String>) -> Set<String> {
        Set(
            distrusted.flatMap { fingerprint -> [String] in
                guard let record = state.certificateEntry(everNamed: fingerprint), let history = record.history
                else { return [fingerprint] }
                return revocation(ofCertificate: fingerprint) == nil ? [] : [record.fingerprint] + history.fingerprints
            })
    }

    /// Whether authorities have nothing to say of a certificate, since its entry did, or of all that one issued which is no
    /// authority any more.
    func isBarred(_ path: VouchedPath, leaf fingerprint: String) -> Bool {
        if state.issuedCertificates[fingerprint]?.isSuperseded == true { return true }
        if let twin = path.leafTwin, state.issuedCertificates[twin]?.isSuperseded == true { return true }
        let revocations = state.broadRevocations
        guard !revocations.isEmpty else { return false }
        return [fingerprint, path.leafTwin].compactMap(\.self).contains {
            revocations[RevocationTarget.name(ofFormerCertificate: $0)] != nil
        }
            || path.strangers.contains { revocations[RevocationTarget.name(ofFormerAuthority: $0)] != nil }
    }
}
