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

    /// That of one which a certificate was renewed from.
    func revocation(beforeRenewalsOf fingerprint: String) -> BroadRevocationRecord? {
        guard let renewal = state.certificates[fingerprint]?.renewal else { return nil }
        return renewal.former.lazy.compactMap { [state] in
            state.broadRevocations[RevocationTarget.name(ofCertificate: $0)]
        }.first
    }

    /// Whether authorities have nothing to say of a certificate, since its entry did, or of all that one issued which is no
    /// authority any more.
    func isBarred(_ path: VouchedPath, leaf fingerprint: String) -> Bool {
        let revocations = state.broadRevocations
        guard !revocations.isEmpty else { return false }
        return [fingerprint, path.leafTwin].compactMap(\.self).contains {
            revocations[RevocationTarget.name(ofFormerCertificate: $0)] != nil
        }
            || path.strangers.contains { revocations[RevocationTarget.name(ofFormerAuthority: $0)] != nil }
    }
}
