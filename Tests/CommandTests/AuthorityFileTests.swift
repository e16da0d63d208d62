import ArgumentParser
import Crypto
import EventLoop
import FoundationEssentials
import TLS
import Testing

@testable import Commands
@testable import credence

@Suite("Server verification with --ca")
struct AuthorityFileTests {
    private let now: Int64 = WallClock.nowSeconds()
    private let key: PrivateKey
    private let authority: Certificate

    init() throws {
        key = try .generate(.ed25519)
        let template = CertificateTemplate(
            commonName: "CA", notBeforeAt: now - 3_600, notAfterAt: now + 3_600, isAuthority: true)
        authority = try .issue(template, publicKey: key.publicKey, issuer: nil, key: key)
    }

    @Test("accepts only an unexpired server certificate for the requested name")
    func servers() throws {
        #expect(try accepts(server(), by: authority))
        #expect(try !accepts(server(named: "other.test"), by: authority))
        #expect(try !accepts(server(usage: .clientAuth), by: authority))
        #expect(try !accepts(server(through: now - 60), by: authority))
    }

    @Test("accepts no server if anyone can forge the CA's signatures")
    func anybodysKey() throws {
        let neutral: [UInt8] = [1] + [UInt8](repeating: 0, count: 31)
        let broken = try Certificate(der: authority.der.replacing(key.publicKey.spki.suffix(32), with: neutral))
        // If the public key is the neutral point, this signature is valid for every message.
        let forged = try Certificate(der: server().der.dropLast(64) + neutral + [UInt8](repeating: 0, count: 32))
        try #require(forged.isIssued(by: broken))
        #expect(try !accepts(forged, by: broken))
    }

    private func server(
        named name: String = "auth.test", usage: CertificateTemplate.Usage = .serverAuth, through end: Int64? = nil
    ) throws -> Certificate {
        let template = CertificateTemplate(
            commonName: "server", notBeforeAt: now - 3_600, notAfterAt: end ?? now + 3_600, dnsNames: [name],
            usages: [usage])
        return try .issue(template, publicKey: PrivateKey.generate(.p256).publicKey, issuer: authority, key: key)
    }

    private func accepts(_ server: Certificate, by authority: Certificate) throws -> Bool {
        let path = "/tmp/credence-ca-\(UInt64.random(in: 0 ... .max)).pem"
        defer { TemporaryDirectory.remove(path) }
        try Data(authority.pem.utf8).write(to: URL(filePath: path))
        return try ConnectionOptions.parse(["--ca", path]).pin("auth.test:8443").accepts([server])
    }
}
