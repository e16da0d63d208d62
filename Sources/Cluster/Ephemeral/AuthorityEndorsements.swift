import Crypto
import TLS

/// Recognizes a cluster by the fingerprint in a join token, also after its CA was rotated.
///
/// At each rotation, the previous CA signs the next CA's key. The list of these endorsements needs no trusted source.
struct AuthorityEndorsements: Sendable {
    private let fingerprint: String
    private var keys: Set<[UInt8]> = []

    /// - Parameter endorsements: See `ClusterRecord.endorsements`.
    init(of fingerprint: String, _ endorsements: [[UInt8]] = []) {
        self.fingerprint = fingerprint.lowercased()
        for position in stride(from: 1, to: endorsements.count, by: 2) {
            guard let issuer = try? Certificate(der: endorsements[position - 1]), isTrusted(issuer),
                let next = try? Certificate(der: endorsements[position]), next.isAuthority, next.isIssued(by: issuer)
            else { continue }
            keys.insert(next.subjectPublicKeyInfo)
        }
    }

    /// The certificate has expired, so that no TLS client accepts it as an intermediate CA.
    static func endorse(_ key: PublicKey, by authority: Certificate, _ authorityKey: PrivateKey) throws(CryptoError)
        -> [UInt8]
    {
        let template = CertificateTemplate(
            commonName: "Credence CA successor", notBeforeAt: 0, notAfterAt: 1, isAuthority: true)
        return try Certificate.issue(template, publicKey: key, issuer: authority, key: authorityKey).der
    }

    /// The fingerprint can also be that of the server certificate itself, if an operator supplied it.
    func accepts(_ chain: [Certificate]) -> Bool {
        PeerVerification.leafFingerprint(fingerprint).accepts(chain)
            || chain.contains { isTrusted($0) && PeerVerification.authority(sha256Hex: $0.fingerprint).accepts(chain) }
    }

    private func isTrusted(_ authority: Certificate) -> Bool {
        authority.fingerprint == fingerprint || keys.contains(authority.subjectPublicKeyInfo)
    }
}
