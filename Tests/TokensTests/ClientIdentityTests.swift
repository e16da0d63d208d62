import Crypto
import FoundationEssentials
import Testing
import Tokens
import TrustStore

@Suite("The identity of a trusted CA's client")
struct ClientIdentityTests {
    @Test(
        "the name is the most specific common name",
        arguments: [
            ("/CN=alice", "alice"), ("/DC=example/DC=corp/CN=Users/CN=alice", "alice"), ("/CN=Users/CN=alice", "alice"),
            ("/C=DE/CN=Users/CN=alice/emailAddress=a@example.org", "alice"),
            ("/DC=corp/CN=Users/CN=alice/C=DE", "alice"),
            ("/CN=alice/CN=Users/DC=corp/DC=example", "alice"), ("/CN=alice/CN=Users/O=corp/C=DE", "alice"),
            ("/O=corp", ""),
        ])
    func commonName(subject: String, name: String) async throws {
        let shop = try OpenSSLWorkshop()
        try await shop.root("root")
        try await shop.openssl(
            [
                "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", subject, "-CA", shop.path("root.pem"),
                "-CAkey",
                shop.path("root.key"), "-keyout", shop.path("leaf.key"), "-out", shop.path("leaf.pem"),
            ] + OpenSSLWorkshop.client.flatMap { ["-addext", $0] })
        var world = AuthorityWorld(now: Int64(Date().timeIntervalSince1970) + 60)
        world.trust(try shop.certificate("root"))
        let record: TrustedCertificateRecord = try CertificateVerifier.vouched(
            try shop.certificate("leaf"), sent: [], in: world.view, now: world.now, paths: nil)
        #expect(record.name == name)
    }

    @Test("the explanation warns about proxies until the intermediate CA is trusted")
    func intermediate() async throws {
        let shop = try OpenSSLWorkshop()
        try await shop.root("root")
        try await shop.issue("issuing", by: "root", extensions: OpenSSLWorkshop.authority)
        try await shop.issue("leaf", by: "issuing", extensions: OpenSSLWorkshop.client)
        let leaf: Certificate = try shop.certificate("leaf")
        let issuing: Certificate = try shop.certificate("issuing")
        var world = AuthorityWorld(now: Int64(Date().timeIntervalSince1970) + 60)
        for (authority, isRejected) in [(try shop.certificate("root"), true), (issuing, false)] {
            world.trust(authority)
            let explanation: CertificateExplanation = CertificateExplainer.explain(
                leaf, sent: [issuing], in: world.view, now: world.now)
            #expect(explanation.reason == nil)
            #expect((world.refusal(leaf, sent: []) != nil) == isRejected)
            #expect(explanation.steps.contains { $0.detail.contains("behind a proxy") && $0.hint != nil } == isRejected)
        }
    }
}
