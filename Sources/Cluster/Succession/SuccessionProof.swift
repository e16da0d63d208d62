import Crypto
import HashTreeCollections
import Intake
import Raft
import TrustStore

/// Authenticates both sides of a `SuccessorRequest` with the cluster's own keys.
///
/// Each proof covers its role and the channel binding of the TLS connection (RFC 9266), so it cannot be replayed or relayed.
/// The connection then authenticates the rest of the message.
struct SuccessionProof {
    /// The side of the exchange that creates a proof.
    enum Role: String {
        case request
        case successor
        /// The two sides of a search for a second cluster. Neither proof can stop a member.
        case secondClusterRequest = "second cluster request"
        case secondClusterResponse = "second cluster response"
    }

    static let bytesMax: Int = 128

    private let identity: MemberIdentity
    private let state: TrustState
    private let channelBinding: [UInt8]

    init?(_ identity: MemberIdentity, _ state: TrustState, channelBinding: [UInt8]?) {
        guard let channelBinding, !channelBinding.isEmpty else { return nil }
        self.identity = identity
        self.state = state
        self.channelBinding = channelBinding
    }

    /// A signature with this member's key.
    var ofRequest: [UInt8] { sign(as: .request, with: identity.key) ?? [] }

    /// Returns the requester's key if it belongs to a current or previous member of this cluster or of a copy of it.
    func authenticate(_ request: SuccessorRequest) -> [UInt8]? {
        guard let certificate = try? Certificate(der: request.certificate) else { return nil }
        let key: [UInt8] = certificate.subjectPublicKeyInfo
        guard isMemberCertificate(certificate, of: request.member) else { return nil }
        guard isValid(request.proof, from: .request, key: key) else { return nil }
        return key
    }

    var ofSuccessor: [[UInt8]] { ofClusterKeys(as: .successor) }

    /// One proof for each key that the other side may recognize, because either cluster may have rotated some keys.
    func ofClusterKeys(as role: Role) -> [[UInt8]] {
        let sealedKeys: [[UInt8]?] = [state.cluster?.sealedCAKey, state.cluster?.formerAuthority?.sealedKey]
        let authorityKeys: [PrivateKey] = sealedKeys.compactMap { sealed in
            guard let sealed else { return nil }
            return try? PrivateKey(pkcs8: identity.custody.open(sealed, for: .authorityKey))
        }
        let signatures: [[UInt8]] = (authorityKeys + [identity.key]).compactMap { sign(as: role, with: $0) }
        let mac: [UInt8] = HMAC(.sha256).authenticate(message(role), key: identity.custody.successionKey)
        return signatures + [mac]
    }

    /// A test copy has the cluster's keys too, so both sides must belong to the same copy or to none.
    func accepts(_ response: SuccessorResponse) -> Bool {
        guard response.testCopyID == state.cluster?.testCopyID else { return false }
        return provesClusterKey(response.proofs, of: response.member, as: .successor)
    }

    /// Returns true if the other side holds the key of a trusted cluster CA, the current encryption key, or the key of a
    /// member that has both. The key of a verifier, of a removed member or of a client proves nothing.
    func provesClusterKey(_ proofs: [[UInt8]], of other: MemberID, as role: Role) -> Bool {
        var keys: [[UInt8]] = authorities.map(\.subjectPublicKeyInfo)
        if let member = state.members[other], !member.isVerifier { keys.append(member.publicKey) }
        return proofs.contains { proof in
            keys.contains { isValid(proof, from: role, key: $0) } || provesEncryptionKey(proof, as: role)
        }
    }

    private func isMemberCertificate(_ certificate: Certificate, of member: MemberID) -> Bool {
        let key: [UInt8] = certificate.subjectPublicKeyInfo
        if state.members[member]?.publicKey == key { return true }
        if state.removedMembers[member]?.publicKey == key { return true }
        // A member that joined after a backup is unknown to the restored cluster, but has a certificate from its CA.
        let namesMember =
            certificate.uriNames == [MemberURI(clusterID: identity.clusterID, memberID: member.description).text]
        return namesMember && authorities.contains { certificate.isIssued(by: $0) }
    }

    /// A verifier does not have the cluster's encryption key, so it cannot check this kind of proof.
    private func provesEncryptionKey(_ proof: [UInt8], as role: Role) -> Bool {
        guard !identity.isVerifier else { return false }
        return HMAC(.sha256).isValid(proof, for: message(role), key: identity.custody.successionKey)
    }

    private var authorities: [Certificate] { state.cluster?.authorityCertificates ?? [] }

    private func message(_ role: Role) -> [UInt8] {
        Array("credence succession 1\0\(role.rawValue)\0\(identity.clusterID)\0".utf8) + channelBinding
    }

    private func sign(as role: Role, with key: PrivateKey) -> [UInt8]? {
        try? key.sign(message(role), algorithm: .ecdsaP256SHA256)
    }

    private func isValid(_ signature: [UInt8], from role: Role, key: [UInt8]) -> Bool {
        guard let publicKey = try? PublicKey(spki: key) else { return false }
        return publicKey.isValidSignature(signature, for: message(role), algorithm: .ecdsaP256SHA256)
    }
}
