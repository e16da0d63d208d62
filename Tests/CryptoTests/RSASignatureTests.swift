import Testing

@testable import Crypto

/// Blocks of the wrong form are in `SignatureEdgeTests`.
@Suite("RSA signatures of PKCS #1 with the usual exponent")
struct RSASignatureTests {
    /// Its signatures leave room in their bytes for the modulus to be added.
    private static let key = Result { try PrivateKey.generate(.rsa(bits: 2_052)) }
    private static let message: [UInt8] = [1, 2, 3]

    @Test("what OpenSSL signs is good for its hash, and for no other", arguments: HashAlgorithm.allCases)
    func hashes(signed: HashAlgorithm) throws {
        let key = try Self.key.get()
        let signature = try key.sign(Self.message, algorithm: .rsaPKCS1(signed))
        for asked in HashAlgorithm.allCases {
            let isValid = key.publicKey.isValidSignature(signature, for: Self.message, algorithm: .rsaPKCS1(asked))
            #expect(isValid == (asked == signed))
        }
    }

    @Test("a signature plus the modulus is none, nor are zero, one and the modulus")
    func range() throws {
        let key = try Self.key.get()
        let modulus = try #require(key.publicKey.rsaNumbers?.modulus)
        var sum = try key.sign(Self.message, algorithm: .rsaPKCS1(.sha256))
        var carry = 0
        for place in sum.indices.reversed() {
            carry += Int(sum[place]) + Int(modulus[place])
            sum[place] = UInt8(carry & 0xFF)
            carry >>= 8
        }
        try #require(carry == 0)
        let zero = [UInt8](repeating: 0, count: modulus.count)
        for signature in [sum, zero, zero.dropLast() + [1], modulus] {
            #expect(!key.publicKey.isValidSignature(signature, for: Self.message, algorithm: .rsaPKCS1(.sha256)))
        }
    }
}
