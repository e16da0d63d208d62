import COpenSSL
import Notation
import Testing

@testable import Crypto

/// Each test first shows that its construction gives a valid signature, and then changes one part of it.
@Suite("Generated edge cases of signatures")
struct SignatureEdgeTests {
    private static let rsa = Result { try PrivateKey.generate(.rsa(bits: 2_048)) }
    private let message: [UInt8] = Array("message".utf8)

    @Test(
        "ECDSA rejects an r or s that is zero, the group order or above it",
        arguments: [
            (KeyType.p256, SignatureAlgorithm.ecdsaP256SHA256, NID_X9_62_prime256v1),
            (.p384, .ecdsaP384SHA384, NID_secp384r1), (.p521, .ecdsaP521SHA512, NID_secp521r1),
        ])
    func ecdsa(type: KeyType, algorithm: SignatureAlgorithm, curve: CInt) throws {
        let key = try PrivateKey.generate(type)
        let signature = try key.sign(message, algorithm: algorithm)
        let size = signature.count / 2
        let r = Array(signature[..<size])
        let s = Array(signature[size...])
        let zero = bytes(0, size)
        let order = order(of: curve, size: size)
        let edges = [zero, bytes(0, size - 1) + [1], order, bytes(0xFF, size)]
        // With P-521, the sum fits and is the same number modulo the order.
        for first in edges + [r, sum(r, order)] {
            for second in edges + [s, sum(s, order)] {
                let isValid = key.publicKey.isValidSignature(first + second, for: message, algorithm: algorithm)
                #expect(isValid == (first == r && second == s), "\(first) \(second)")
            }
        }
        let padded: [UInt8] = [[0], r, [0], s].flatMap(\.self)
        for wrong in [s + r, r, padded, []] {
            #expect(!key.publicKey.isValidSignature(wrong, for: message, algorithm: algorithm))
        }
    }

    @Test("Ed25519 rejects an S to which the group order was added")
    func ed25519() throws {
        // RFC 8032, section 5.1.
        let order = try #require(Hex.decode("1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed"))
        let key = try PrivateKey.generate(.ed25519)
        let signature = try key.sign(message, algorithm: .ed25519)
        var s = Array(signature[32...].reversed())
        for additions in 0..<15 {
            let changed = Array(signature[..<32]) + s.reversed()
            #expect(key.publicKey.isValidSignature(changed, for: message, algorithm: .ed25519) == (additions == 0))
            s = sum(s, order)
        }
    }

    @Test(
        "RSA rejects a block in which any byte differs",
        arguments: HashAlgorithm.allCases.flatMap { [SignatureAlgorithm.rsaPKCS1($0), .rsaPSS($0)] })
    func rsaBytes(algorithm: SignatureAlgorithm) throws {
        let block = try block(for: algorithm)
        #expect(try accepts(block, as: algorithm))
        for position in block.indices {
            var changed = block
            changed[position] ^= 1
            #expect(try !accepts(changed, as: algorithm), "byte \(position)")
        }
    }

    @Test("PKCS #1 rejects short padding and other encodings of the digest", arguments: HashAlgorithm.allCases)
    func rsaPadding(hash: HashAlgorithm) throws {
        let info = Array(try block(for: .rsaPKCS1(hash)).suffix(19 + hash.byteCount))
        func padded(_ parts: [UInt8]...) -> [UInt8] {
            let content = parts.flatMap(\.self)
            return [[0, 1], bytes(0xFF, 253 - content.count), [0], content].flatMap(\.self)
        }
        #expect(try accepts(padded(info), as: .rsaPKCS1(hash)))
        let blocks: [String: [UInt8]] = [
            "a trailing byte": padded(info, [0]),
            "eight bytes of padding": padded(info, bytes(7, 245 - info.count)),
            "no algorithm": padded(Array(info[19...])),
            "no NULL": padded([0x30, info[1] - 2, 0x30, 0x0B], Array(info[4..<15]), Array(info[17...])),
            "a long length": padded([0x30, 0x81], Array(info[1...])),
            "PSS": try block(for: .rsaPSS(hash)),
        ]
        for (name, block) in blocks { #expect(try !accepts(block, as: .rsaPKCS1(hash)), "\(name)") }
    }

    @Test("PSS accepts only a salt as long as the hash", arguments: [0, 20, 31, 32, 33, 222])
    func salt(count: Int) throws {
        // RFC 8017, section 9.1.1.
        let salt = bytes(7, count)
        let digest = Crypto.SHA256.hash([bytes(0, 8), Crypto.SHA256.hash(message), salt].flatMap(\.self))
        let mask = (UInt8(0)..<7).flatMap { Crypto.SHA256.hash(digest + [0, 0, 0, $0] as [UInt8]) }
        let data: [UInt8] = bytes(0, 222 - count) + [1] + salt
        var block: [UInt8] = zip(data, mask).map { $0 ^ $1 }
        block[0] &= 0x7F
        block += digest + [0xBC]
        #expect(try accepts(block, as: .rsaPSS(.sha256)) == (count == 32))
    }

    @Test(
        "HMAC agrees with OpenSSL around the block size, and rejects every shortened or changed tag",
        arguments: HashAlgorithm.allCases)
    func hmac(hash: HashAlgorithm) {
        for count in [1, 63, 64, 65, 127, 128, 129, 300] {
            let secret = (0..<count).map { UInt8(truncatingIfNeeded: $0) }
            var tag = bytes(0, hash.byteCount)
            _ = unsafe EVP_Q_mac(
                nil, "HMAC", nil, hash.name, nil, secret, count, message, message.count, &tag, hash.byteCount, nil)
            func accepts(_ tag: [UInt8]) -> Bool {
                Crypto.HMAC(hash).isValid(tag, for: message, key: SecretBytes(secret))
            }
            #expect(accepts(tag) && !accepts(tag + [0]))
            for position in tag.indices {
                var changed = tag
                changed[position] ^= 0x80
                #expect(!accepts(changed) && !accepts(Array(tag[..<position])))
            }
        }
    }

    private func bytes(_ value: UInt8, _ count: Int) -> [UInt8] { Array(repeating: value, count: count) }

    /// Adds big-endian numbers of the same length, and drops the last carry.
    private func sum(_ first: [UInt8], _ second: [UInt8]) -> [UInt8] {
        var result = first
        var carry = 0
        for position in first.indices.reversed() {
            carry += Int(first[position]) + Int(second[position])
            result[position] = UInt8(carry & 0xFF)
            carry >>= 8
        }
        return result
    }

    private func order(of curve: CInt, size: Int) -> [UInt8] {
        let group = unsafe EC_GROUP_new_by_curve_name(curve)
        defer { unsafe EC_GROUP_free(group) }
        var order = bytes(0, size)
        unsafe BN_bn2binpad(EC_GROUP_get0_order(group), &order, CInt(size))
        return order
    }

    /// The padded block inside a valid signature.
    private func block(for algorithm: SignatureAlgorithm) throws -> [UInt8] {
        try rawRSA(Self.rsa.get().sign(message, algorithm: algorithm), signs: false)
    }

    private func accepts(_ block: [UInt8], as algorithm: SignatureAlgorithm) throws -> Bool {
        try Self.rsa.get().publicKey.isValidSignature(rawRSA(block, signs: true), for: message, algorithm: algorithm)
    }

    private func rawRSA(_ input: [UInt8], signs: Bool) throws -> [UInt8] {
        let context = try unsafe Self.rsa.get().withHandle { unsafe EVP_PKEY_CTX_new($0, nil) }
        defer { unsafe EVP_PKEY_CTX_free(context) }
        var output = input
        var count = input.count
        _ = unsafe (signs ? EVP_PKEY_sign_init(context) : EVP_PKEY_encrypt_init(context))
        unsafe EVP_PKEY_CTX_set_rsa_padding(context, RSA_NO_PADDING)
        let status = unsafe (signs ? EVP_PKEY_sign : EVP_PKEY_encrypt)(context, &output, &count, input, input.count)
        try #require(status == 1)
        return output
    }
}
