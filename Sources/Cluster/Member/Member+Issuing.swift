package import Crypto
import EventLoop
import HashTreeCollections
package import Tokens
package import TrustStore

extension Member {
    /// Signs a client certificate with the cluster's CA for the key of a request, and trusts it: one entry of the log does both.
    ///
    /// - Parameter request: proves that whoever made it holds the key; nothing else in it is taken over.
    /// - Returns: the entry of the certificate, of the first one where an `Idempotency-Key` is used again.
    package func issueCertificate(
        for request: CertificateRequest, name: String, lifetimeSeconds: Int64, isRenewable: Bool, isRestricted: Bool, projects: [String],
        summary: String, by actor: TrustStore.Actor, requestID: RequestID? = nil
    ) async throws(ProposeError) -> TrustedCertificateRecord {
        guard let cluster = view.state.cluster else { throw .noLeader }
        let certificate = try sign(request.publicKey, name: name, lifetimeSeconds: lifetimeSeconds, isRenewable: isRenewable, cluster)
        let entry = NewCertificate(
            fingerprint: certificate.fingerprint, certificate: certificate.der, type: .client, name: name, summary: summary,
            isRestricted: isRestricted, projects: projects)
        var change = IssueCertificate(entry: entry, serial: certificate.serial, expiresAt: certificate.notAfterAt)
        change.renewsForSeconds = isRenewable ? lifetimeSeconds : nil
        return try issuedEntry(try await propose(change, by: actor, requestID: requestID))
    }

    /// Signs the next certificate of a renewable entry. The caller has authenticated the holder of the current one.
    package func renewCertificate(
        _ permit: RenewalPermit, for publicKey: PublicKey, by actor: TrustStore.Actor, timeout: Duration
    ) async throws(ProposeError) -> TrustedCertificateRecord {
        let state = view.state
        guard let cluster = state.cluster else { throw .noLeader }
        let certificate: Certificate
        let authority: Certificate
        do {
            authority = try Certificate(der: cluster.caCertificate)
            let key = try PrivateKey(pkcs8: identity.custody.open(cluster.sealedCAKey, for: .authorityKey))
            certificate = try permit.certificate(
                for: publicKey, authority: authority, key: key, random: SecureRandom.bytes(16), at: time.roughSeconds)
        } catch {
            throw .keyUnavailable("cannot issue the certificate: \(error)")
        }
        let expiresAt: Int64 = state.issuedCertificates[permit.record.fingerprint]?.expiresAt ?? time.roughSeconds
        guard authority.notAfterAt > (permit.terms == RenewalTerms() ? expiresAt : time.roughSeconds) else {
            throw .keyUnavailable("the cluster CA expires no later than this certificate; an administrator must run `credence cluster rotate-authority`")
        }
        return try issuedEntry(try await propose(permit.change(to: certificate), by: actor, timeout: timeout))
    }

    /// See `RenewalPermit.recoveryCertificate`. Nil unless a CA rotation is in progress.
    package func recoveryCertificate(for record: TrustedCertificateRecord) -> Certificate? {
        guard let former = view.state.cluster?.formerAuthority, let renewed = try? Certificate(der: record.certificate),
            RenewalSerial(renewed.serial) != nil
        else { return nil }
        return try? RenewalPermit.recoveryCertificate(
            for: renewed, formerAuthority: Certificate(der: former.certificate),
            key: PrivateKey(pkcs8: identity.custody.open(former.sealedKey, for: .authorityKey)))
    }

    private func issuedEntry(_ committed: Committed) throws(ProposeError) -> TrustedCertificateRecord {
        guard let record = view.state.certificateEntry(presented: committed.result.id) else {
            throw .refused(CommandRefusal(.certificateUnknown, "the certificate was issued, but its trust store entry has since been removed"))
        }
        return record
    }

    private func sign(
        _ publicKey: PublicKey, name: String, lifetimeSeconds: Int64, isRenewable: Bool, _ cluster: ClusterRecord
    ) throws(ProposeError) -> Certificate {
        let now = time.roughSeconds
        do {
            let authority = try Certificate(der: cluster.caCertificate)
            let key = try PrivateKey(pkcs8: identity.custody.open(cluster.sealedCAKey, for: .authorityKey))
            let template = CertificateTemplate(
                commonName: name,
                notBeforeAt: isRenewable ? now - CertificateRenewalRules.backdatedSeconds(lifetime: lifetimeSeconds) : Founding.beginning(issuedAt: now),
                notAfterAt: min(now + lifetimeSeconds, authority.notAfterAt), usages: [.clientAuth])
            return try Certificate.issue(template, publicKey: publicKey, issuer: authority, key: key)
        } catch CryptoError.malformed(.certificateName) {
            throw .refused(CommandRefusal(.invalid, "field \"name\" must be 1 to 64 bytes without control characters, because it becomes the certificate's common name"))
        } catch {
            throw .keyUnavailable("cannot issue the certificate: \(error)")
        }
    }
}
