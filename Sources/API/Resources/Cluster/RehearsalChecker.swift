import Crypto
import Tokens
import TrustStore

/// Checks credentials against a rehearsed state. It uses no caches, counts nothing and records no use.
struct RehearsalChecker: CredentialChecker {
    let view: TokenView
    let ownUserID: UInt32
    let now: Int64

    func verdict(on token: [UInt8], expecting expectation: Expectation) -> Verdict {
        TokenVerifier.verify(token.span, in: view, now: now, expecting: expectation, cache: nil)
    }

    func entry(for certificate: Certificate, sent: [Certificate]) throws(RejectionReason) -> TrustedCertificateRecord {
        guard !view.hasEntry(for: certificate) else {
            return try CertificateVerifier.entry(of: certificate, in: view, now: now)
        }
        // A certificate without a trust store entry is accepted only if a trusted CA issued it.
        return try CertificateVerifier.vouched(certificate, sent: sent, in: view, now: now, paths: nil)
    }

    /// Only the OAuth routes accept a client's secret, and none of them rehearses.
    func client(with credentials: ClientCredentials) throws(RejectionReason) -> OAuthClientRecord {
        throw .unknownClient
    }
}
