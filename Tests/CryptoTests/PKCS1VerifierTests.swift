import Testing

@testable import Crypto

/// Blocks of the wrong form are in `WycheproofTests`.
@Suite("RSA signatures of PKCS #1 with the usual exponent")
struct PKCS1VerifierTests {
    /// Its signatures leave room in their bytes for the modulus to be added.
    private static let key = Result { try PrivateKey.generate(.rsa(bits: 2_052)) }
    private static let message: [UInt8] = [1, 2, 3]

    private func verifier(of key: PrivateKey) throws -> PKCS1Verifier {
        let numbers = try #require(key.publicKey.rsaNumbers)
        return try #require(PKCS1Verifier(modulus: numbers.modulus, exponent: numbers.exponent, hash: .sha256))
    }

    private func isValid(_ signature: [UInt8], _ digest: [UInt8], by verifier: PKCS1Verifier) -> Bool? {
        verifier.isValid(signature.span, digest: digest.span)
    }

    @Test("what OpenSSL signs is good for its hash, and for no other", arguments: HashAlgorithm.allCases)
    func hashes(signed: HashAlgorithm) throws {
        let key = try Self.key.get()
        let signature = try key.sign(Self.message, algorithm: .rsaPKCS1(signed))
        for asked in HashAlgorithm.allCases {
            let isValid = key.publicKey.isValidSignature(signature, for: Self.message, algorithm: .rsaPKCS1(asked))
            #expect(isValid == (asked == signed))
        }
    }

    @Test("each bit of the digest counts, and its length")
    func digest() throws {
        let key = try Self.key.get()
        let verifier = try verifier(of: key)
        let signature = try key.sign(Self.message, algorithm: .rsaPKCS1(.sha256))
        let digest = SHA256.hash(Self.message)
        for bit in 0..<256 {
            var other = digest
            other[bit / 8] ^= 1 << UInt8(bit % 8)
            #expect(isValid(signature, other, by: verifier) == false)
        }
        #expect(isValid(signature, [0] + digest, by: verifier) == false)
        #expect(isValid([0] + signature, digest, by: verifier) == false)
        #expect(isValid(signature, digest, by: verifier) == true)
    }

    @Test("a signature plus the modulus is none, nor are zero, one and the modulus")
    func range() throws {
        let key = try Self.key.get()
        let verifier = try verifier(of: key)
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
            #expect(isValid(signature, SHA256.hash(Self.message), by: verifier) == false)
        }
    }

    @Test("keys of other kinds are left to OpenSSL")
    func otherKeys() throws {
        let modulus = try #require(try Self.key.get().publicKey.rsaNumbers?.modulus)
        #expect(PKCS1Verifier(modulus: modulus, exponent: [3], hash: .sha256) == nil)
        #expect(PKCS1Verifier(modulus: modulus, exponent: [1, 0, 3], hash: .sha256) == nil)
        #expect(PKCS1Verifier(modulus: modulus.dropLast() + [2], exponent: [1, 0, 1], hash: .sha256) == nil)
        #expect(PKCS1Verifier(modulus: modulus.suffix(61), exponent: [1, 0, 1], hash: .sha256) == nil)
    }
}
