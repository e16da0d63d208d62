import Crypto
import HashTreeCollections
import Raft
import TrustStore

/// Authenticates both sides of a `SuccessorRequest` with the cluster's own keys.
///
/// Each proof covers its role and the channel binding of the TLS connection (RFC 9266), so it cannot be replayed or relayed.
/// The connection then authenticates the rest of the message.
struct SuccessionProof {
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
    var ofRequest: [UInt8] { sign("request", with: identity.key) ?? [] }

    /// Returns the requester's key if it belongs to a current or previous member of this cluster or of a copy of it.
    func authenticate(_ request: SuccessorRequest) -> [UInt8]? {
        guard let certificate = try? Certificate(der: request.certificate) else { return nil }
        let key: [UInt8] = certificate.subjectPublicKeyInfo
        // A member that joined after a backup is unknown to the restored cluster, but has a certificate from its CA.
        let isMember: Bool =
            state.members[request.member]?.publicKey == key || state.removedMembers[request.member]?.publicKey == key
            || (certificate.uriNames == ["credence://\(identity.clusterID)/\(request.member)"]
                && authorities.contains { certificate.isIssued(by: $0) })
        return isMember && isValid(request.proof, "request", key: key) ? key : nil
    }

    /// One proof for each key that a previous member may recognize, because either cluster may have rotated some keys.
    var ofSuccessor: [[UInt8]] {
        let sealed: [[UInt8]] = [state.cluster?.sealedCAKey, state.cluster?.formerAuthority?.sealedKey].compactMap {
            $0
        }
        let keys: [PrivateKey] = sealed.compactMap {
            try? PrivateKey(pkcs8: identity.custody.open($0, for: .authorityKey))
        }
        return (keys + [identity.key]).compactMap { sign("successor", with: $0) }
            + [HMAC(.sha256).authenticate(message("successor"), key: identity.custody.successionKey)]
    }

    /// Returns true if the responder holds the key of a trusted cluster CA, the current encryption key, or the key of a
    /// member that has both. The key of a verifier, of a removed member or of a client proves nothing.
    func accepts(_ response: SuccessorResponse) -> Bool {
        var keys: [[UInt8]] = authorities.map(\.subjectPublicKeyInfo)
        if let member = state.members[response.member], !member.isVerifier { keys.append(member.publicKey) }
        return response.proofs.contains { proof in
            keys.contains { isValid(proof, "successor", key: $0) }
                || (!identity.isVerifier
                    && HMAC(.sha256).isValid(proof, for: message("successor"), key: identity.custody.successionKey))
        }
    }

    private var authorities: [Certificate] {
        [state.cluster?.caCertificate, state.cluster?.formerAuthority?.certificate]
            .compactMap { $0.flatMap { try? Certificate(der: $0) } }
    }

    private func message(_ role: String) -> [UInt8] {
        Array("credence succession 1\0\(role)\0\(identity.clusterID)\0".utf8) + channelBinding
    }

    private func sign(_ role: String, with key: PrivateKey) -> [UInt8]? {
        try? key.sign(message(role), algorithm: .ecdsaP256SHA256)
    }

    private func isValid(_ signature: [UInt8], _ role: String, key: [UInt8]) -> Bool {
        (try? PublicKey(spki: key))?.isValidSignature(signature, for: message(role), algorithm: .ecdsaP256SHA256)
            == true
    }
}
