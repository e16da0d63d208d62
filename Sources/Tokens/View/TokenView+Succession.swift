package import Crypto
internal import HashTreeCollections
package import Raft
package import TrustStore

/// The commands by which a trusted certificate goes, or another one takes its place, with what must outlive it: the bounds that
/// its entry set against an authority, and those of a renewal.
///
/// Members of the first version do not know of such bounds. While a cluster has one, a certificate that an authority could admit
/// is revoked by name before its entry goes.
extension TokenView {
    private var hasSuccession: Bool { state.featureLevel >= 2 }

    package func removal(of record: TrustedCertificateRecord, expecting version: LogIndex?) -> [any Change] {
        let removal = RemoveCertificate(
            fingerprint: record.fingerprint, expectedVersion: version,
            until: hasSuccession ? admissibleUntil(record) : nil)
        return precaution(for: record, expecting: version) + revocations(ofRenewing: record, expecting: version)
            + [removal]
    }

    /// Removing an entry that renews revokes its certificates, which puts them into the cluster's CRL. The current one
    /// comes first, so that no renewal can follow.
    private func revocations(ofRenewing record: TrustedCertificateRecord, expecting version: LogIndex?) -> [any Change]
    {
        guard record.isRenewable || record.history != nil, version.map({ $0 == record.version }) ?? true else {
            return []
        }
        return [record.fingerprint, record.history?.previousFingerprint].compactMap(\.self).map {
            Revoke(.certificate(fingerprint: $0), reason: "its renewable entry was removed from the trust store")
        }
    }

    /// - Parameter isRenewal: when the holder asks himself.
    package func replacement(of record: TrustedCertificateRecord, by new: Certificate, isRenewal: Bool)
        -> ChangeCertificate.Replacement
    {
        var replacement = ChangeCertificate.Replacement(fingerprint: new.fingerprint, certificate: new.der)
        guard hasSuccession else { return replacement }
        replacement.formerUntil = admissibleUntil(record)
        replacement.allowance = isRenewal ? Self.allowance(renewing: record) : nil
        return replacement
    }

    /// What goes before a replacement.
    ///
    /// - Parameter version: that the entry must have; one that it had before refuses the change, and then nothing goes before it.
    package func precaution(for record: TrustedCertificateRecord, expecting version: LogIndex?) -> [any Change] {
        guard version.map({ $0 >= record.version }) ?? true, !hasSuccession, !state.authorities.isEmpty,
            revocation(ofCertificate: record.fingerprint) == nil, admissibleUntil(record) != nil
        else { return [] }
        return [
            Revoke(
                .certificate(fingerprint: record.fingerprint),
                reason: "removed from the trust store, but a trusted CA would still have accepted it")
        ]
    }

    /// Whether a holder who is no administrator may put this certificate in place of his own, by its end.
    package static func mayRenew(_ record: TrustedCertificateRecord, by new: Certificate, at now: Int64) -> Bool {
        (record.renewal?.allowance ?? allowance(renewing: record))?.permits(endingAt: new.notAfterAt, now: now) ?? false
    }

    /// Whether a request shows that its maker holds the key of a new certificate, and wants it in place of this very old one.
    package static func proves(_ request: CertificateRequest, keyIn new: Certificate, renewing fingerprint: String)
        -> Bool
    {
        request.publicKey.spki == (try? new.publicKey)?.spki && request.commonName == fingerprint
    }

    private static func allowance(renewing record: TrustedCertificateRecord) -> Renewal.Allowance? {
        guard let certificate = try? Certificate(der: record.certificate) else { return nil }
        // A role limits the lifetime, so renewing must not extend it.
        return certificate.isSelfSigned && record.roleID == nil
            ? .spanning(seconds: certificate.notAfterAt - certificate.notBeforeAt) : .until(certificate.notAfterAt)
    }

    /// Until when an authority could admit an entry's certificate; nil when nobody but its holder signed it. The cluster's
    /// own CA is no authority, but one may have signed its key.
    private func admissibleUntil(_ record: TrustedCertificateRecord) -> Int64? {
        guard let certificate = try? Certificate(der: record.certificate), !certificate.isSelfSigned else { return nil }
        if state.authorities.isEmpty, isOurs(certificate) { return nil }
        return certificate.notAfterAt
    }

    private func isOurs(_ certificate: Certificate) -> Bool {
        (state.cluster?.caCertificate).flatMap { try? Certificate(der: $0) }.map(certificate.isIssued) ?? false
    }
}
