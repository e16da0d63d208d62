import Crypto
import Intake
import JOSE
import Testing

@Suite("Public key files of external issuers")
struct PublicKeyFileTests {
    private static func jwk(_ key: PublicKey, _ changes: JSONObject = [:], algorithm: JWSAlgorithm? = nil) throws
        -> JSON
    {
        guard case .object(var object) = try JWK(key, algorithm: algorithm, keyID: "k1").json else { return .null }
        for member in changes.members { object[member.name] = member.value == .null ? nil : member.value }
        return .object(object)
    }

    private static func set(_ keys: JSON...) -> [UInt8] { JSON.object(["keys": .array(keys)]).encoded() }

    @Test("a provider's JWKS is read without its encryption and unusable keys, and an RSA key may omit alg")
    func published() throws {
        let curve = try PrivateKey.generate(.p256).publicKey
        let rsa = try PrivateKey.generate(.rsa(bits: 2_048)).publicKey
        let secret: JSON = ["kty": "oct", "k": "c2VjcmV0", "kid": "shared"]
        let file = try PublicKeyFile(
            Self.set(
                try Self.jwk(curve), try Self.jwk(rsa, ["alg": .null, "kid": "ms"], algorithm: .rs256),
                try Self.jwk(rsa, ["use": "enc", "alg": "RSA-OAEP"], algorithm: .rs256), secret,
                try Self.jwk(curve, ["kid": .null]),
                try Self.jwk(curve, ["crv": "secp256k1", "alg": "ES256K", "kid": "coin"])))
        #expect(file.keys.map(\.keyID) == ["k1", "ms", nil] && file.keys.map(\.algorithm) == [.es256, nil, .es256])
        #expect(file.keys.map(\.publicKey) == [curve, rsa, curve])
        #expect(
            file.leftOut.count == 2 && file.leftOut[0].contains("shared") && file.leftOut[0].contains("secret"),
            "\(file.leftOut)")
        #expect(try PublicKeyFile(file.json).keys == file.keys)
    }

    @Test("PEM keys, PEM certificates, DER keys and a single JWK are read")
    func saved() throws {
        let key = try PrivateKey.generate(.ed25519)
        let rsa = try PrivateKey.generate(.rsa(bits: 2_048))
        let template = CertificateTemplate(
            commonName: "issuer", notBeforeAt: 1_700_000_000, notAfterAt: 2_000_000_000, isAuthority: false, usages: [])
        let certificate = try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key)
        let text = "Our keys:\n" + PEM.encode(label: "PUBLIC KEY", rsa.publicKey.spki) + certificate.pem
        let file = try PublicKeyFile(Array(text.utf8))
        #expect(
            file.keys.map(\.publicKey) == [rsa.publicKey, key.publicKey] && file.keys.map(\.algorithm) == [nil, .edDSA]
                && file.keys.allSatisfy { $0.keyID == nil })
        // Kubernetes tools write PKCS #1, which is the SPKI after the algorithm and the count of unused bits.
        let bare = Array(rsa.publicKey.spki.dropFirst(24))
        #expect(
            try PublicKeyFile(Array(PEM.encode(label: "RSA PUBLIC KEY", bare).utf8)).keys.map(\.publicKey) == [
                rsa.publicKey
            ])
        #expect(try PublicKeyFile(Self.jwk(key.publicKey).encoded()).keys.map(\.publicKey) == [key.publicKey])
        #expect(try PublicKeyFile(rsa.publicKey.spki).keys.map(\.publicKey) == [rsa.publicKey])
    }

    @Test("a file without a usable key is rejected with the reason")
    func flaws() throws {
        func flaw(_ bytes: [UInt8]) -> PublicKeyFile.Flaw? {
            do throws(PublicKeyFile.Flaw) {
                _ = try PublicKeyFile(bytes)
                return nil
            } catch { return error }
        }
        #expect(
            flaw(Array("<html>".utf8)) == .unreadable && flaw(Array("{}".utf8)) == .unreadable
                && flaw([]) == .unreadable && flaw(Array("[]".utf8)) == .unreadable)
        #expect(flaw(Array(#"{"keys":[{"kty":"EC"},]}"#.utf8))?.description.contains("22") == true)
        #expect(flaw(Self.set()) == PublicKeyFile.Flaw.none([]))
        let key = try PrivateKey.generate(.p256)
        let pem = key.pkcs8().withSpan { bytes in PEM.encode(label: "PRIVATE KEY", bytes.indices.map { bytes[$0] }) }
        #expect(flaw(Array(pem.utf8)) == .holdsPrivateKey)
        guard case .none(let reasons)? = flaw(Self.set(["kty": "oct", "k": "c2VjcmV0"])) else {
            throw PublicKeyFile.Flaw.unreadable
        }
        #expect(reasons.count == 1 && reasons[0].hasPrefix("key 1: a shared secret"))
        let many = try (0...PublicKeyFile.keysMax).map { try Self.jwk(key.publicKey, ["kid": .string("\($0)")]) }
        #expect(flaw(JSON.object(["keys": .array(many)]).encoded()) == .tooMany(many.count))
        #expect(throws: Never.self) { try PublicKeyFile(.object(["keys": .array(Array(many.dropLast()))])) }
    }
}
