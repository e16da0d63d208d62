import Crypto
import TLS

/// Recognizes a cluster by the fingerprint in a join token, also after its CA was rotated.
///
/// At each rotation, the previous CA signs the next CA's key. The list of these endorsements needs no trusted source.
struct AuthorityEndorsements: Sendable {
    private let fingerprint: String
    /// The public keys of the CAs that the token's CA has endorsed, directly or through other endorsed CAs.
    private var endorsedKeys: Set<[UInt8]> = []

    /// - Parameter endorsements: Certificates in DER, with the oldest rotation first. Invalid pairs are ignored.
    init(of fingerprint: String, _ endorsements: [[UInt8]] = []) {
        self.fingerprint = fingerprint.lowercased()
        // The list consists of pairs: a CA, and its certificate for the next CA's key.
        for position in stride(from: 1, to: endorsements.count, by: 2) {
            guard let issuer = try? Certificate(der: endorsements[position - 1]), isTrusted(issuer) else { continue }
            guard let next = try? Certificate(der: endorsements[position]), next.isAuthority, next.isIssued(by: issuer)
            else { continue }
            endorsedKeys.insert(next.subjectPublicKeyInfo)
        }
    }

    /// Returns a certificate for the next CA's key, in DER. It has already expired, so that no TLS client accepts it as an
    /// intermediate CA.
    static func endorse(_ key: PublicKey, by authority: Certificate, _ authorityKey: PrivateKey) throws(CryptoError)
        -> [UInt8]
    {
        let template = CertificateTemplate(
            commonName: "Credence CA successor", notBeforeAt: 0, notAfterAt: 1, isAuthority: true)
        return try Certificate.issue(template, publicKey: key, issuer: authority, key: authorityKey).der
    }

    /// The fingerprint can also be that of the server certificate itself, if an operator supplied it.
    func accepts(_ chain: [Certificate]) -> Bool {
        if PeerVerification.leafFingerprint(fingerprint).accepts(chain) { return true }
        return chain.contains { authority in
            isTrusted(authority) && PeerVerification.authority(sha256Hex: authority.fingerprint).accepts(chain)
        }
    }

    private func isTrusted(_ authority: Certificate) -> Bool {
        authority.fingerprint == fingerprint || endorsedKeys.contains(authority.subjectPublicKeyInfo)
    }
}
