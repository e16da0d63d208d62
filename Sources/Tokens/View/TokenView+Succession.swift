package import Crypto
internal import HashTreeCollections
package import Raft
package import TrustStore

/// Builds the commands that remove or replace a trusted certificate. Two restrictions must outlive the entry: a trusted
/// CA must not accept the old certificate, and the limits on renewal still apply.
extension TokenView {
    /// The commands that remove an entry, in the order in which they must be applied.
    ///
    /// - Parameter version: The version that the entry must have, or nil to remove it unconditionally.
    package func removal(of record: TrustedCertificateRecord, expecting version: LogIndex?) -> [any Change] {
        let revokes: [any Change] = revocations(ofRenewing: record, expecting: version)
        // Without a trusted CA, nothing could accept the revoked certificates again.
        let areRevocationsEnough: Bool = !revokes.isEmpty && state.authorities.isEmpty
        let removal = RemoveCertificate(
            fingerprint: record.fingerprint, expectedVersion: version,
            until: areRevocationsEnough ? nil : admissibleUntil(record))
        return revokes + [removal]
    }

    /// Removing a renewable entry revokes its certificates, which adds them to the cluster's CRL. The current
    /// certificate is revoked first, so that no renewal can follow.
    private func revocations(ofRenewing record: TrustedCertificateRecord, expecting version: LogIndex?) -> [any Change]
    {
        guard record.isRenewable || record.history != nil else { return [] }
        if let version, version != record.version { return [] }
        let fingerprints: [String] = [record.fingerprint] + (record.history?.recentFingerprints ?? [])
        return fingerprints.map {
            Revoke(.certificate(fingerprint: $0), reason: "its renewable entry was removed from the trust store")
        }
    }

    /// - Parameter isRenewal: True if the certificate's owner requests the replacement.
    package func replacement(of record: TrustedCertificateRecord, by new: Certificate, isRenewal: Bool)
        -> ChangeCertificate.Replacement
    {
        var replacement = ChangeCertificate.Replacement(fingerprint: new.fingerprint, certificate: new.der)
        replacement.formerUntil = admissibleUntil(record)
        replacement.allowance = isRenewal ? Self.allowance(renewing: record) : nil
        return replacement
    }

    /// Whether the expiry of `new` allows an owner who is not an administrator to renew their certificate with it.
    package static func mayRenew(_ record: TrustedCertificateRecord, by new: Certificate, at now: Int64) -> Bool {
        guard let allowance = record.renewal?.allowance ?? allowance(renewing: record) else { return false }
        return allowance.permits(endingAt: new.notAfterAt, now: now)
    }

    /// Whether a CSR proves possession of the new certificate's key, and names the old certificate as the one to
    /// replace.
    package static func proves(_ request: CertificateRequest, keyIn new: Certificate, renewing fingerprint: String)
        -> Bool
    {
        request.publicKey.spki == (try? new.publicKey)?.spki && request.commonName == fingerprint
    }

    /// The limit that the entry's certificate sets for its owner's renewals. The successor of a self-signed certificate
    /// may have the same lifetime again. Any other successor must not expire later. Nil if the certificate cannot be
    /// parsed.
    private static func allowance(renewing record: TrustedCertificateRecord) -> Renewal.Allowance? {
        guard let certificate = try? Certificate(der: record.certificate) else { return nil }
        // A role limits the lifetime, so renewing must not extend it.
        guard certificate.isSelfSigned, record.roleID == nil else { return .until(certificate.notAfterAt) }
        return .spanning(seconds: certificate.notAfterAt - certificate.notBeforeAt)
    }

    /// The time until which a trusted CA, or other software that trusts the issuer, could accept the entry's
    /// certificate. Nil if the certificate is self-signed. The cluster's CRL lists its own certificates until then.
    private func admissibleUntil(_ record: TrustedCertificateRecord) -> Int64? {
        guard let certificate = try? Certificate(der: record.certificate), !certificate.isSelfSigned else { return nil }
        return certificate.notAfterAt
    }
}
