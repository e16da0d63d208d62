internal import Crypto
internal import JOSE

/// Identifies one token together with the public key and the algorithm that verified its signature.
///
/// It is the first 160 bits of a SHA-256 hash. The hash includes a secret salt, so no one can search for collisions
/// offline or aim tokens at one part of a table.
struct SignatureDigest: Equatable, Sendable {
    var first: UInt64 = 0
    var second: UInt64 = 0
    var third: UInt32 = 0
}

extension SignatureDigest {
    /// Nil for a symmetric key, because an HMAC costs about as much as this digest.
    init?(of token: Span<UInt8>, key: JWSVerificationKey, salt: [UInt8]) {
        guard let spki: [UInt8] = key.publicKey?.spki else { return nil }
        let algorithm: String = key.algorithm.rawValue
        var stream = SHA256Stream()
        stream.update(salt)
        stream.update(UInt64(algorithm.utf8.count) << 32 | UInt64(spki.count))
        stream.update(algorithm.utf8.span)
        stream.update(spki)
        stream.update(token)
        let hash: InlineArray<32, UInt8> = stream.finalizeAndRestart()
        self.init()
        for place in 0..<8 {
            first = first << 8 | UInt64(hash[place])
            second = second << 8 | UInt64(hash[8 + place])
        }
        for place in 16..<20 { third = third << 8 | UInt32(hash[place]) }
    }
}
