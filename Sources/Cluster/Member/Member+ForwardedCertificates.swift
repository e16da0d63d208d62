package import Crypto
package import Tokens
package import TrustStore

extension Member {
    /// Verifies a client certificate whose TLS handshake a proxy performed. The staleness policy applies as it does to
    /// tokens. The result must never authenticate a caller of the cluster's own API.
    ///
    /// - Returns: `authority` identifies the trusted CA that issued the certificate. It is nil if the certificate has its
    ///   own entry in the trust store.
    package func verify(
        certificate: Certificate, in view: MemberView, paths: PathCache
    ) throws(RejectionReason) -> (record: TrustedCertificateRecord, authority: String?, freshness: Freshness) {
        guard let now = time.seconds else { throw .clockUnsure }
        let hasEntry: Bool = view.tokens.hasEntry(for: certificate)
        let record: TrustedCertificateRecord
        do throws(RejectionReason) {
            if hasEntry {
                record = try CertificateVerifier.entry(of: certificate, in: view.tokens, now: now)
            } else {
                record = try CertificateVerifier.vouched(certificate, sent: [], in: view.tokens, now: now, paths: paths)
            }
        } catch {
            // A stale member reports `memberStale` instead, unless a newer state could not change the rejection.
            throw reported(error, about: certificate, in: view)
        }
        let freshness = freshness(of: view)
        guard freshness.vouches else { throw .memberStale }
        // A certificate without an entry gets a temporary record, whose `createdBy` is the fingerprint of its CA.
        guard hasEntry else { return (record: record, authority: record.createdBy, freshness: freshness) }
        uses.record(record, in: view.tokens, now: now)
        return (record: record, authority: nil, freshness: freshness)
    }
}
