package import Crypto
package import Tokens
package import TrustStore

extension Member {
    /// The verdict on a client certificate whose TLS handshake a proxy performed. The staleness policy applies as it
    /// does to tokens. The result must never authenticate a caller of the cluster's own API.
    package func verify(
        certificate: Certificate, in view: MemberView, paths: PathCache
    ) throws(RejectionReason) -> (record: TrustedCertificateRecord, authority: String?, freshness: Freshness) {
        guard let now = time.seconds else { throw .clockUnsure }
        let hasEntry = view.state.certificateEntry(presented: certificate.fingerprint) != nil
        let record: TrustedCertificateRecord
        do throws(RejectionReason) {
            record =
                hasEntry
                ? try CertificateVerifier.entry(of: certificate, in: view.tokens, now: now)
                : try CertificateVerifier.vouched(certificate, sent: [], in: view.tokens, now: now, paths: paths)
        } catch {
            throw reported(error, about: certificate, in: view)
        }
        let freshness = freshness(of: view)
        guard freshness.vouches else { throw .memberStale }
        if hasEntry { uses.record(record, in: view.tokens, now: now) }
        return (record, hasEntry ? nil : record.createdBy, freshness)
    }
}
