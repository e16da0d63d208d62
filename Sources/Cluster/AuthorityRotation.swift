import Crypto
import HashTreeCollections
import Notation
import TrustStore

/// A new CA of the cluster, and the end of the former one (docs/operating/tls-and-keys.md).
struct AuthorityRotation {
    let state: TrustState
    let custody: KeyCustody
    /// Unix seconds.
    let time: Int64

    private static let suffixBytes = 2

    static func generate(clusterID: String, at time: Int64) throws(CryptoError) -> (Certificate, PrivateKey) {
        let key = try PrivateKey.generate(.p256)
        let suffix = " " + Hex.encode(SecureRandom.bytes(suffixBytes))
        return (try Founding.makeAuthority(key, clusterID: clusterID, suffix: suffix, now: time), key)
    }

    /// Nil before the cluster is known here.
    func begin(overlapSeconds: Int64) throws(CryptoError) -> RotateAuthority? {
        guard let cluster = state.cluster else { return nil }
        let (authority, key) = try Self.generate(clusterID: cluster.id, at: time)
        var rotation = RotateAuthority(
            certificate: authority.der, sealedKey: try custody.seal(key.pkcs8(), for: .authorityKey), former: cluster.caCertificate,
    overlapSeconds: overlapSeconds, fingerprint: authority.fingerprint)
        let formerKey = try PrivateKey(pkcs8: custody.open(cluster.sealedCAKey, for: .authorityKey))
        rotation.endorsement = try AuthorityEndorsements.endorse(key.publicKey, by: Certificate(der: cluster.caCertificate), formerKey)
        return rotation
    }

    /// What clients see keeps its key and its names; an operator's own certificate stays as it is. Nil when no overlap is
    /// under way.
    func end() throws(CryptoError) -> EndAuthorityOverlap? {
        guard let cluster = state.cluster, let former = cluster.formerAuthority, let shown = cluster.serverCertificate.first else { return nil }
        guard cluster.shownAuthority == former.certificate, !cluster.isServerCertificateOperators else {
            return EndAuthorityOverlap(former: former.certificate, shown: shown, chain: nil)
        }
        let leaf = try Certificate(der: shown)
        let authority = try Certificate(der: cluster.caCertificate)
        let key = try PrivateKey(pkcs8: custody.open(cluster.sealedCAKey, for: .authorityKey))
        let next = try Founding.makeServerCertificate(
            leaf.publicKey, named: Founding.ServerNames(following: leaf, in: state), authority: authority, key, now: time)
        return EndAuthorityOverlap(former: former.certificate, shown: shown, chain: [next.der, authority.der])
    }
}
