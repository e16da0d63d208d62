import Crypto
import Notation
import Testing

@Suite("Ed25519 edge cases")
struct Ed25519Tests {
    private static let neutral = "01" + String(repeating: "00", count: 31)

    @Test(
        "a small-order point is rejected as a public key, because anyone can sign for it",
        arguments: [
            neutral, String(repeating: "00", count: 32), "ec" + String(repeating: "ff", count: 30) + "7f",
            "ee" + String(repeating: "ff", count: 30) + "7f",
            "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
        ])
    func smallOrder(point: String) throws {
        let bytes = try #require(Hex.decode(point))
        #expect(throws: CryptoError.malformed(.publicKey)) { try PublicKey(ed25519: bytes) }
    }

    @Test("a signature whose R is the neutral point gets the same result as in earlier versions")
    func neutralCommitment() throws {
        // The key comes from the seed 00 01 … 1f. It signed the byte 01 with a nonce of zero.
        let point = "03a107bff3ce10be1d70dd18e74bc09967e4d6309ba50d5f1ddc8664125531b8"
        let scalar = "5d693b55f74bb5055c965c9d1df9d93379539fa46abeedf686e7f4f4d9c70202"
        let key = try PublicKey(ed25519: #require(Hex.decode(point)))
        let signature = try #require(Hex.decode(Self.neutral + scalar))
        #expect(key.isValidSignature(signature, for: [1], algorithm: .ed25519))
        #expect(!key.isValidSignature(signature, for: [2], algorithm: .ed25519))
    }
}
