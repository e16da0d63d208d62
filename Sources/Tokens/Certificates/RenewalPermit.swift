package import Crypto
internal import HashTreeCollections
package import TrustStore

/// The decision about a client that presents a certificate for renewal. The client has proved that it holds the key.
package struct RenewalPermit: Sendable {
    /// Why a certificate is due. The names are part of the API.
    package enum Cause: String, Sendable, CaseIterable {
        /// The certificate is renewed on its usual schedule.
        case age
        /// The current cluster CA did not sign the certificate.
        case newAuthority = "new_authority"
        /// A restore lost the renewal that issued the certificate.
        case restore
        /// The entry already has the next certificate. The client can only repeat its request.
        case superseded
    }

    /// The stored entry.
    package let record: TrustedCertificateRecord
    package let cause: Cause
    /// When the client should renew. It is now, unless the cause is `age`.
    package let dueAt: Int64
    /// Not nil if the certificate is too new to be renewed now.
    package let earliestAt: Int64?
    package let terms: RenewalTerms
    private let presented: Certificate
    /// The lifetime of the next certificate in seconds. It is zero if the entry can no longer be renewed.
    private let lifetime: Int64
    /// The serial number of the next certificate, which identifies its entry.
    private let serial: RenewalSerial

    private static let commonNameBytesMax: Int = 64

    package init(for presented: Certificate, isForced: Bool, in view: TokenView, at now: Int64)
        throws(CertificateRenewalRules.Obstacle)
    {
        let state: TrustState = view.state
        guard let record = Self.entry(of: presented, in: state) else { throw .unknown }
        guard !view.isRevoked(record, at: now) else { throw .revoked }
        let cause: Cause = Self.cause(ofRenewing: presented, of: record, in: state)
        let terms: RenewalTerms = Self.terms(forRenewing: presented, cause: cause, isForced: isForced, in: state)

        var earliestAt: Int64?
        if cause != .superseded,
            let obstacle = CertificateRenewalRules.obstacle(to: record, on: terms, in: state, at: now)
        {
            guard case .tooEarly(let time) = obstacle else { throw obstacle }
            earliestAt = time
        }
        let usualDueAt: Int64 = CertificateRenewalRules.dueAt(
            notBefore: presented.notBeforeAt, notAfter: presented.notAfterAt)
        // A certificate that was made renewable later begins years before it was issued.
        dueAt = cause == .age ? max(usualDueAt, earliestAt ?? usualDueAt) : now
        self.record = record
        self.cause = cause
        self.earliestAt = earliestAt
        self.terms = terms
        self.presented = presented
        lifetime = CertificateRenewalRules.lifetime(of: record, in: state) ?? 0
        serial = state.nextSerial(of: record)
    }

    private static func cause(
        ofRenewing presented: Certificate, of record: TrustedCertificateRecord, in state: TrustState
    ) -> Cause {
        if record.history?.recentFingerprints.contains(presented.fingerprint) == true { return .superseded }
        guard record.fingerprint == presented.fingerprint else { return .restore }
        return isIssued(presented, by: state.cluster?.caCertificate) ? .age : .newAuthority
    }

    private static func terms(forRenewing presented: Certificate, cause: Cause, isForced: Bool, in state: TrustState)
        -> RenewalTerms
    {
        var terms = RenewalTerms()
        terms.isForced = isForced
        guard cause != .superseded else { return terms }
        if cause == .newAuthority { terms.isForNewAuthority = true }
        if cause == .restore || state.issuedCertificates[presented.fingerprint] == nil {
            terms.unrecorded = UnrecordedCertificate(
                fingerprint: presented.fingerprint, certificate: presented.der, serial: presented.serial,
                expiresAt: presented.notAfterAt)
        }
        return terms
    }

    /// Whether it is worth consulting the leader about this certificate. Other clients must not cause work for it.
    package static func mayConcernCluster(_ certificate: Certificate, in state: TrustState) -> Bool {
        state.certificateEntry(renewing: certificate.fingerprint) != nil
            || isIssued(certificate, by: state.cluster?.caCertificate)
            || isIssued(certificate, by: state.cluster?.formerAuthority?.certificate)
    }

    /// Signs the next certificate.
    ///
    /// - Parameter random: At least 16 random bytes.
    package func certificate(
        for publicKey: PublicKey, authority: Certificate, key: PrivateKey, random: [UInt8], at now: Int64
    ) throws(CryptoError) -> Certificate {
        // An entry can be renamed to a text that is too long for a common name.
        let fits: Bool = (1...Self.commonNameBytesMax).contains(record.name.utf8.count)
        let previousName: String = presented.subjectCommonName ?? ""
        let template = CertificateTemplate(
            commonName: fits ? record.name : previousName,
            serial: serial.octets(random: Array(random.prefix(RenewalSerial.randomByteCount))),
            notBeforeAt: now - CertificateRenewalRules.backdatedSeconds(lifetime: lifetime),
            notAfterAt: min(now + lifetime, authority.notAfterAt), usages: [.clientAuth])
        return Self.canonical(
            try Certificate.issue(template, publicKey: publicKey, issuer: authority, key: key), issuer: authority)
    }

    package func change(to certificate: Certificate) -> RenewCertificate {
        var change = RenewCertificate(
            fingerprint: record.fingerprint, newFingerprint: certificate.fingerprint, certificate: certificate.der,
            serial: certificate.serial, expiresAt: certificate.notAfterAt)
        change.terms = terms
        return change
    }

    /// A copy of a renewed certificate that the previous CA signs. A backup from before the CA rotation cannot verify
    /// the original, but accepts this copy as proof of the renewal. It is not valid for client authentication.
    package static func recoveryCertificate(for renewed: Certificate, formerAuthority: Certificate, key: PrivateKey)
        throws(CryptoError) -> Certificate
    {
        let template = CertificateTemplate(
            commonName: renewed.subjectCommonName ?? "", serial: renewed.serial, notBeforeAt: renewed.notBeforeAt,
            notAfterAt: renewed.notAfterAt, usages: [.pinnedOnly])
        return canonical(
            try Certificate.issue(template, publicKey: try renewed.publicKey, issuer: formerAuthority, key: key),
            issuer: formerAuthority)
    }

    /// The entry to which a certificate belongs, if the state does not know its fingerprint because a restore lost the renewal.
    package static func entry(ofLostRenewal certificate: Certificate, in state: TrustState) -> TrustedCertificateRecord?
    {
        state.certificateEntry(everNamed: certificate.fingerprint) == nil ? entry(of: certificate, in: state) : nil
    }

    private static func entry(of certificate: Certificate, in state: TrustState) -> TrustedCertificateRecord? {
        if let entry = state.certificateEntry(renewing: certificate.fingerprint) {
            guard entry.certificate == certificate.der else { return nil }
            return state.certificates[entry.successor ?? entry.fingerprint]
        }
        // A thief could otherwise hide the conflict with a second, forced renewal.
        if state.supports(.endedCredentials), let record = state.certificateEntry(everNamed: certificate.fingerprint),
            record.history?.recentFingerprints.contains(certificate.fingerprint) == true
        {
            return record
        }
        // The serial number identifies the entry of a renewal that a restore has lost.
        guard let serial = RenewalSerial(certificate.serial), let authority = authorityAtRebuild(in: state),
            certificate.isIssued(by: authority), canonical(certificate, issuer: authority) == certificate
        else { return nil }
        return state.certificateEntry(renewedWith: serial)
    }

    /// The CA that the cluster had when it was rebuilt. Nil if that CA has been deleted since, because it may have leaked.
    private static func authorityAtRebuild(in state: TrustState) -> Certificate? {
        guard let cluster = state.cluster, let der = cluster.rebuild?.authority else { return nil }
        guard der == cluster.caCertificate || der == cluster.formerAuthority?.certificate else { return nil }
        return try? Certificate(der: der)
    }

    /// Anyone can derive a second valid form of an ECDSA signature. Only one form is issued and accepted, so the holder
    /// of a lost certificate cannot escape the revocation of its fingerprint.
    private static func canonical(_ certificate: Certificate, issuer: Certificate) -> Certificate {
        guard let twin = certificate.twin(issuer: issuer), twin.fingerprint < certificate.fingerprint else {
            return certificate
        }
        return twin
    }

    private static func isIssued(_ certificate: Certificate, by authority: [UInt8]?) -> Bool {
        guard let authority, let issuer = try? Certificate(der: authority) else { return false }
        return certificate.isIssued(by: issuer)
    }
}
