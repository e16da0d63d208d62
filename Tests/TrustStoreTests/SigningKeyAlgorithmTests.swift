import JOSE
import Testing
import TrustStore

@Suite("Stored algorithms")
struct SigningKeyAlgorithmTests {
    /// Older members cannot read another name. The order decides which key signs a token by default.
    @Test("the algorithms have their released names and order")
    func storedNames() {
        #expect(
            SigningKeyAlgorithm.allCases.map(\.rawValue) == [
                "ES256", "ES384", "ES512", "EdDSA", "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "HS256",
                "HS384", "HS512",
            ])
    }
}
