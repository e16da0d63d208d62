import Crypto
import Raft
import Storage
import Synchronization
import TLS
import Tokens
import TrustStore

/// Who this member is, and the secrets by which it proves it. Made at the start; only the certificate is ever renewed.
final class MemberIdentity: Sendable {
    let id: MemberID
    let name: String
    let clusterID: String
    /// Written by the cluster loop when its record has a newer one, read by whoever opens a connection.
    private let currentCertificate: Mutex<Certificate>
    let key: PrivateKey
    /// A verifier's has a key of its own making, which opens nothing.
    let custody: KeyCustody
    let isVerifier: Bool
    /// `Keystore.backupKey`.
    let backupKey: SealedDataKey?

    /// - Parameter dataKey: nil for a verifier.
    init(
        id: MemberID, name: String, clusterID: String, certificate: Certificate, key: PrivateKey, dataKey: SecretBytes?,
        backupKey: SealedDataKey? = nil
    ) {
        self.id = id
        self.name = name
        self.clusterID = clusterID
        currentCertificate = Mutex(certificate)
        self.key = key
        self.backupKey = backupKey
        custody = KeyCustody(dataKey: dataKey ?? SecretBytes(count: AESGCM.keyByteCount), clusterID: clusterID)
        isVerifier = dataKey == nil
    }

    /// The keys of a whole state, as far as this member can have them.
    func ring(of state: TrustState) -> KeyRing {
        var ring = custody.ring(of: state)
        ring.hasSecrets = !isVerifier
        return ring
    }

    /// Whether the data key is another one now; see `KeyCustody.follow`.
    func followDataKey(of state: TrustState) throws(CryptoError) -> Bool {
        try custody.follow(state, as: id, key)
    }

    var certificate: Certificate { currentCertificate.withLock { $0 } }

    func adopt(_ certificate: Certificate) {
        currentCertificate.withLock { $0 = certificate }
    }

    /// What it presents to other members.
    var tls: TLSIdentity { TLSIdentity(chain: [certificate], key: key) }
}
