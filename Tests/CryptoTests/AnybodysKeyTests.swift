import COpenSSL
import Testing

@testable import Crypto

@Suite("Keys whose signatures anyone can forge")
struct AnybodysKeyTests {
    private typealias DER = SubjectPublicKeyInfo
    private static let now = TestAuthority.madeAt
    private static let neutral: [UInt8] = [1] + zeros(31)
    private let root = TestAuthority()

    @Test("a chain is rejected for clients and servers if its root or intermediate CA has such a key")
    func issuer() throws {
        let key = try PrivateKey.generate(.ed25519)
        let template = CertificateTemplate(
            commonName: "Between", notBeforeAt: Self.now, notAfterAt: Self.now + 60, isAuthority: true)
        let sound = try root.issue(template, for: key.publicKey)
        let broken = try reissued(sound, for: DER.ed25519Prefix + Self.neutral)
        let leaf = try Certificate.issue(
            CertificateTemplate(
                commonName: "leaf", notBeforeAt: Self.now, notAfterAt: Self.now + 60, dnsNames: ["leaf.test"],
                usages: [.clientAuth, .serverAuth]),
            publicKey: PrivateKey.generate(.p256).publicKey, issuer: sound, key: key)
        // If the public key is the neutral point, this signature is valid for every message.
        let forged = try Certificate(der: leaf.der.dropLast(64) + Self.neutral + Self.zeros(32))

        // Raises the path length in basicConstraints to 1, which allows one intermediate CA.
        let top = try reissued(root.certificate, replacing: [1, 1, 0xFF, 2, 1, 0], by: [1, 1, 0xFF, 2, 1, 1])
        let above = try TrustAnchors(anchors: [top])
        #expect(try above.path(from: leaf, sent: [sound], at: Self.now).count == 3)
        #expect(above.flaw(ofServer: [leaf, sound], named: "leaf.test", at: Self.now) == nil)
        for anchors in [above, try TrustAnchors(anchors: [broken])] {
            #expect(throws: PathError.anybodysKey(depth: 1)) {
                try anchors.path(from: forged, sent: [broken], at: Self.now)
            }
            let flaw = anchors.flaw(ofServer: [forged, broken], named: "leaf.test", at: Self.now)
            #expect(flaw == .refused(reason: "the chain contains an insecure key whose signatures anyone can forge"))
        }
    }

    @Test("such keys are distinguished from secure keys, including key types that only OpenSSL supports")
    func kinds() throws {
        let half: [UInt8] = [0xFE] + [UInt8](repeating: 0xFF, count: 27)
        let point = try #require(root.key.publicKey.coordinates)
        let keys: [(name: String, spki: [UInt8], isAnybodys: Bool)] = [
            ("Ed25519", try PrivateKey.generate(.ed25519).publicKey.spki, false),
            ("Ed25519, neutral", DER.ed25519Prefix + Self.neutral, true),
            ("Ed448", Self.ed448([2] + Self.zeros(56)), false),
            ("Ed448, neutral", Self.ed448([1] + Self.zeros(56)), true),
            ("Ed448, of order 2", Self.ed448(half + half + [0]), true),
            ("Ed448, of order 4", Self.ed448(Self.zeros(56) + [0x80]), true),
            ("P-256, compressed", Self.p256([2] + point.x), false),
            ("P-256, at infinity", Self.p256([0]), true),
            ("RSA, exponent 3", Self.rsa(exponent: 3), false),
            ("RSA, exponent 1", Self.rsa(exponent: 1), true),
            // This modulus is 1 modulo every prime up to 167, and 1 is a power of 65537, so it has the ROCA
            // fingerprint.
            ("RSA, as from the cards of ROCA", Self.rsa(exponent: 3, modulus: Self.factorialPlusOne(of: 167)), true),
        ]
        for key in keys {
            #expect(try reissued(root.member(), for: key.spki).hasAnybodysKey == key.isAnybodys, "\(key.name)")
        }
    }

    /// Inserts the key's bytes unchanged. OpenSSL would re-encode them.
    private func reissued(_ certificate: Certificate, for spki: [UInt8]) throws -> Certificate {
        try reissued(certificate, replacing: certificate.subjectPublicKeyInfo, by: spki)
    }

    private func reissued(_ certificate: Certificate, replacing old: [UInt8], by new: [UInt8]) throws -> Certificate {
        let der = certificate.der
        // The certificate and its signed part (TBSCertificate) both have a two-byte length.
        let end = 8 + (Int(der[6]) << 8 | Int(der[7]))
        try #require(der[1] == 0x82 && der[5] == 0x82)
        let signed = DER.tagged(0x30, Array(der[8..<end]).replacing(old, with: new))
        let unsigned = try Certificate(der: DER.tagged(0x30, signed + der[end...]))
        let resigned = unsafe unsigned.withHandle { x509 in
            _ = unsafe root.key.withHandle { unsafe X509_sign(x509, $0, EVP_sha256()) }
            return unsafe derEncoding { unsafe i2d_X509(x509, $0) }
        }
        return try Certificate(der: resigned)
    }

    private static func zeros(_ count: Int) -> [UInt8] { [UInt8](repeating: 0, count: count) }

    private static func spki(_ algorithm: [UInt8], _ key: [UInt8]) -> [UInt8] {
        DER.tagged(0x30, algorithm + DER.tagged(0x03, [0] + key))
    }

    private static func ed448(_ point: [UInt8]) -> [UInt8] { spki([0x30, 0x05, 0x06, 0x03, 0x2B, 0x65, 0x71], point) }

    private static func p256(_ point: [UInt8]) -> [UInt8] { spki(Array(DER.p256Prefix[2..<23]), point) }

    private static func rsa(exponent: UInt8, modulus: [UInt8] = [UInt8](repeating: 0xFF, count: 256)) -> [UInt8] {
        let numbers = DER.tagged(0x02, DER.positive(modulus)) + DER.tagged(0x02, [exponent])
        return spki(DER.rsaIdentifier, DER.tagged(0x30, numbers))
    }

    private static func factorialPlusOne(of last: Int) -> [UInt8] {
        var digits = [1]
        for factor in 2...last {
            var carry = 0
            for place in digits.indices {
                let product = digits[place] * factor + carry
                carry = product / 256
                digits[place] = product % 256
            }
            if carry > 0 { digits.append(carry) }
        }
        digits[0] += 1
        return digits.reversed().map(UInt8.init)
    }
}
