package import Crypto
internal import HashTreeCollections
internal import TrustStore

/// A revoked CA stays revoked under every certificate for its name and key.
extension TokenView {
    /// The value of `Revoke.authority` for a certificate. Nil unless it stands for a CA.
    ///
    /// - Parameter given: The certificate, if the caller has it.
    package func authority(revokedWith fingerprint: String, given: Certificate?) -> String? {
        guard state.supports(.lastingRevocations) else { return nil }
        let entry: TrustedCertificateRecord? = state.certificateEntry(everNamed: fingerprint)
        let stored: Certificate? = entry.flatMap { try? Certificate(der: $0.certificate) }
        guard let certificate: Certificate = stored ?? certificate(ofAuthority: fingerprint) ?? given,
            certificate.isAuthority
        else { return nil }
        // `openssl req -x509` marks even a client's self-signed certificate as a CA.
        let isOnlyClient: Bool = entry != nil && authority(certificate.issuerIdentity).certificates.isEmpty
        return isOnlyClient ? nil : certificate.issuerIdentity.text
    }

    /// What rejects a trust store entry that has the name and key of a revoked CA.
    func obstacle(ofEntryAsAuthority record: TrustedCertificateRecord) -> CertificateObstacle? {
        guard state.supports(.lastingRevocations), trustedCAs.hasRevoked else { return nil }
        return keys.trustedKey(for: record)?.identity.flatMap { authority($0).revocationObstacle }
    }

    /// Why a certificate cannot get a trust store entry, as a clause. Nil if it can.
    package func refusal(ofEntry certificate: Certificate) -> String? {
        guard trustedCAs.hasRevoked else { return nil }
        if let own: String = revocationText(of: certificate.issuerIdentity) {
            return "the certificate belongs to a CA that is \(own)"
        }
        let issuer: AuthorityIdentity? = keys.authorities.link(of: certificate)?.issuer
        return issuer.flatMap(revocationText).map { "the CA that issued the certificate is \($0)" }
    }

    /// Why a certificate cannot become a trusted CA, as a clause. Nil if it can.
    ///
    /// - Parameter planned: The view with the certificate and its chain.
    package func refusal(ofAuthority certificate: Certificate, in planned: TokenView) -> String? {
        let identity: AuthorityIdentity = certificate.issuerIdentity
        let revoked: String? = revocationText(of: identity) ?? planned.authority(identity).revocation.map(Self.text)
        if let revoked { return "this CA is \(revoked)" }
        if planned.isListedByRemovedIssuer(certificate) {
            return "the CRL of a removed CA with the name of its issuer lists it; to check that, add its issuer with it"
        }
        // Earlier releases stored only the name of a revoked CA that was removed.
        let former = state.broadRevocations[RevocationTarget.name(ofFormerAuthority: identity.name)]
        guard let former, former.authority == nil, authority(identity).certificates.isEmpty else { return nil }
        return "a CA with the same subject was revoked and removed, and its key is not stored; "
            + "if this CA's key is not the revoked one, first run `credence revoke undo \(former.id)`"
    }

    /// Without the issuer's certificate, only its name is left to compare. That is not enough to reject clients.
    func isListedByRemovedIssuer(_ certificate: Certificate) -> Bool {
        guard keys.authorities.link(above: certificate) == nil, !certificate.isSelfSigned else { return false }
        let serial: [UInt8] = SerialNumber.key(for: certificate.serial)
        return trustedCAs.byIdentity.values.contains { issuer in
            issuer.certificates.isEmpty && certificate.namesAsIssuer(issuer.identity)
                && issuer.lists.contains { state.isListed(serial, in: $0) }
        }
    }

    private func revocationText(of identity: AuthorityIdentity) -> String? {
        let revoked: TrustedCA = authority(identity)
        if let revocation: BroadRevocationRecord = revoked.revocation { return Self.text(of: revocation) }
        return revoked.isRevoked ? "listed as compromised in the CRL of its issuer" : nil
    }

    private static func text(of revocation: BroadRevocationRecord) -> String {
        "revoked; if that was a mistake, first run `credence revoke undo \(revocation.id)`"
    }
}
