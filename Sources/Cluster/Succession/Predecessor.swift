import Crypto
import Notation
import Raft

/// An earlier identity of a verifier, with its signature of the next identity's key.
///
/// A verifier gets a new key each time it follows a successor. A second restore of the same backup knows only an earlier
/// key, and recognizes the verifier by these signatures.
struct Predecessor: Equatable, Sendable {
    /// The number of successors that a verifier can follow after the identity that a backup knows.
    static let countMax: Int = 32
    static let textBytesMax: Int = 512

    let member: MemberID
    /// SPKI.
    let publicKey: [UInt8]
    private let signature: [UInt8]

    init(_ member: MemberID, key: PrivateKey, endorsing next: PublicKey) throws(CryptoError) {
        self.member = member
        publicKey = key.publicKey.spki
        signature = try key.sign(Self.message(next.spki), algorithm: .ecdsaP256SHA256)
    }

    /// Reads the form of `text`.
    init?(text: String) {
        let parts: [String] = text.split(separator: ".").map(String.init)
        guard parts.count == 3, let member = MemberID(parts[0]), let publicKey = Base64URL.decode(parts[1]),
            let signature = Base64URL.decode(parts[2])
        else { return nil }
        self.member = member
        self.publicKey = publicKey
        self.signature = signature
    }

    var text: String { "\(member).\(Base64URL.encode(publicKey)).\(Base64URL.encode(signature))" }

    /// Returns the predecessors whose signatures lead to `key` without a break. Both lists start with the newest.
    static func verified(_ predecessors: [Predecessor], of key: [UInt8]) -> [Predecessor] {
        var verified: [Predecessor] = []
        for predecessor in predecessors {
            guard predecessor.endorses(verified.last?.publicKey ?? key) else { break }
            verified.append(predecessor)
        }
        return verified
    }

    private func endorses(_ nextKey: [UInt8]) -> Bool {
        guard let key = try? PublicKey(spki: publicKey) else { return false }
        return key.isValidSignature(signature, for: Self.message(nextKey), algorithm: .ecdsaP256SHA256)
    }

    private static func message(_ nextKey: [UInt8]) -> [UInt8] { Array("credence next key 1\0".utf8) + nextKey }
}
