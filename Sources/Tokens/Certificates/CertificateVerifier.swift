package import Crypto
internal import HashTreeCollections
package import TrustStore

/// Decides about a client certificate that its holder has proved to hold, in the TLS handshake.
package enum CertificateVerifier {
    /// The entry that vouches for it. A certificate is recognised by all of its bytes, never by its key or its names.
    ///
    /// - Parameter now: the cluster's time, as this member knows it; see `TokenClock`.
    package static func entry(
        of certificate: Certificate, in view: TokenView, now: Int64
    ) throws(RejectionReason) -> TrustedCertificateRecord {
        guard let record = view.state.certificateEntry(presented: certificate.fingerprint), record.certificate == certificate.der else {
            throw .unknownCertificate
        }
        let clock = TokenClock.now(wallClock: now, appliedAtMilliseconds: view.state.appliedAtMilliseconds)
        guard certificate.isValid(at: clock), clock <= record.trustedUntil ?? .max else { throw .certificateExpired }
        guard view.revocation(ofCertificate: record.fingerprint) == nil else { throw .certificateRevoked }
        if let reason = view.listRefusal(ofEntry: record, at: clock) { throw reason }
        return record
    }

    /// A certificate without an entry, as the authority that its path leads to says: as if there were an entry.
    ///
    /// - Parameter sent: what its holder sent besides; believed in nothing.
    package static func vouched(
        _ certificate: Certificate, sent: [Certificate], in view: TokenView, now: Int64, paths: PathCache?
    ) throws(RejectionReason) -> TrustedCertificateRecord {
        let set = view.keys.authorities
        guard !set.isEmpty, certificate.der.count <= StateLimits.blobBytesMax else { throw .unknownCertificate }
        let clock = TokenClock.now(wallClock: now, appliedAtMilliseconds: view.state.appliedAtMilliseconds)
        let path: ClientPaths
        if let paths {
            path = try paths.path(of: certificate, sent: sent, in: set, at: clock)
        } else {
            path = try ClientPaths(of: certificate, sent: sent, in: set, at: clock)
        }
        return try vouched(certificate, by: path, in: view, at: clock)
    }

    /// As above, with a path that was found before. What can change since is asked here.
    static func vouched(
        _ certificate: Certificate, by paths: ClientPaths, in view: TokenView, at clock: Int64
    ) throws(RejectionReason) -> TrustedCertificateRecord {
        let (path, obstacle) = try paths.best(in: view, at: clock)
        guard let authority = view.state.authorities[path.authority] else { throw .unknownCertificate }
        // An entry wins, also that of the certificate which this one is but for the form of a signature.
        guard path.leafTwin.map({ view.state.certificates[$0] == nil }) ?? true else { throw .unknownCertificate }
        guard !view.isBarred(path, leaf: certificate.fingerprint) else { throw .certificateRevoked }
        guard path.validity.contains(clock) else { throw .certificateExpired }
        if let obstacle { throw obstacle.reason }
        let entry = NewCertificate(
            fingerprint: certificate.fingerprint, certificate: certificate.der, type: authority.type, name: certificate.subjectCommonName ?? "",
            isRestricted: authority.isRestricted, projects: authority.projects)
        return TrustedCertificateRecord(admitted: entry, by: authority)
    }
}
