package import Crypto
internal import HashTreeCollections
internal import TrustStore

/// A revoked CA stays revoked under every certificate for its name and key.
extension TokenView {
    /// The value of `Revoke.authority` for a certificate. Nil unless it is that of a CA.
    ///
    /// - Parameter given: The certificate, if the caller has it.
    package func authority(revokedWith fingerprint: String, given: Certificate?) -> String? {
        guard state.supports(.lastingRevocations) else { return nil }
        let entry: TrustedCertificateRecord? = state.certificateEntry(everNamed: fingerprint)
        let stored: Certificate? = entry.flatMap { try? Certificate(der: $0.certificate) }
        let certificate: Certificate? = stored ?? certificate(ofAuthority: fingerprint) ?? given
        return certificate?.isAuthority == true ? certificate?.issuerIdentity.text : nil
    }

    /// What rejects a trust store entry that has the name and key of a revoked CA.
    func obstacle(ofEntryAsAuthority record: TrustedCertificateRecord) -> CertificateObstacle? {
        guard state.supports(.lastingRevocations), trustedCAs.hasRevoked,
            let identity: AuthorityIdentity = keys.trustedKey(for: record)?.identity
        else { return nil }
        return hasBeenTrusted(identity) ? authority(identity).revocationObstacle : nil
    }

    /// Why a certificate cannot get a trust store entry, as a clause. Nil if it can.
    package func refusal(ofEntry certificate: Certificate) -> String? {
        guard trustedCAs.hasRevoked else { return nil }
        if !isRevokedAsClient(certificate.issuerIdentity),
            let own: String = revocationText(of: certificate.issuerIdentity)
        {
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
        if planned.trustedCAs.listedByRemovedIssuer[certificate.fingerprint] != nil {
            return "the CRL of a removed CA with the name of its issuer lists it; to check that, add its issuer with it"
        }
        // Earlier releases stored only the name of a revoked CA that was removed.
        guard let former = formerRevocation(of: identity), former.authority == nil,
            authority(identity).certificates.isEmpty,
            !state.authorityRevocations.contains(where: {
                $0.authority.map(AuthorityIdentity.init)?.name == identity.name
            })
        else { return nil }
        return
            "a CA with the same subject was revoked and removed, and its key is not stored; first run `credence revoke FILE` "
            + "with that CA's certificate, or `credence revoke undo \(former.id)` if its key is not compromised"
    }

    /// `openssl req -x509` marks even a client's self-signed certificate as a CA, and a client may keep its key.
    private func hasBeenTrusted(_ identity: AuthorityIdentity) -> Bool {
        let known: TrustedCA = authority(identity)
        return !known.certificates.isEmpty || !known.lists.isEmpty || formerRevocation(of: identity) != nil
    }

    /// Whether the revoked certificate with this name and key has a trust store entry, and was never a trusted CA.
    private func isRevokedAsClient(_ identity: AuthorityIdentity) -> Bool {
        guard case .certificate(let fingerprint)? = authority(identity).revocation?.target else { return false }
        return state.certificateEntry(everNamed: fingerprint) != nil && !hasBeenTrusted(identity)
    }

    private func formerRevocation(of identity: AuthorityIdentity) -> BroadRevocationRecord? {
        state.broadRevocations[RevocationTarget.name(ofFormerAuthority: identity.name)]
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
