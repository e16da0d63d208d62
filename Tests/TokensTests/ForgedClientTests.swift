import Crypto
import Testing
import Tokens

@Suite("A client of a CA whose signatures anyone can forge", .timeLimit(.minutes(30)))
struct ForgedClientTests {
    @Test("the client is rejected, and the explanation names the CA's key")
    func explained() async throws {
        let shop = try OpenSSLWorkshop()
        try await shop.root("root", key: OpenSSLWorkshop.ed25519)
        try await shop.issue("leaf", by: "root", extensions: OpenSSLWorkshop.client)
        let root = try shop.certificate("root")
        let leaf = try shop.certificate("leaf")
        let neutral: [UInt8] = [1] + [UInt8](repeating: 0, count: 31)
        let broken = try Certificate(der: root.der.replacing(root.subjectPublicKeyInfo.suffix(32), with: neutral))
        // If the public key is the neutral point, this signature is valid for every message.
        let forged = try Certificate(der: leaf.der.dropLast(64) + neutral + [UInt8](repeating: 0, count: 32))

        var world = AuthorityWorld(now: leaf.notBeforeAt + 60)
        world.trust(broken)
        #expect(world.refusal(forged) == .unknownCertificate)
        let explanation = CertificateExplainer.explain(forged, sent: [], in: world.view, now: world.now)
        let failed = try #require(explanation.steps.first { $0.outcome == .fail })
        #expect(failed.detail == "the key of the CA at depth 1 is insecure: anyone can forge its signatures")
    }
}
