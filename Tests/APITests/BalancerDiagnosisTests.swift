import Crypto
import EventLoop
import HTTP
import JOSE
import Testing

@testable import API
@testable import Health

@Suite("Diagnoses for load balancers and custom certificates")
struct BalancerDiagnosisTests {
    private static let now: Int64 = 1_800_000_000
    private static let hour: Int64 = 3_600

    private static func certificate(_ name: String, from start: Int64 = 0, hours: Int64 = 1_000_000) throws
        -> Certificate
    {
        let key = try PrivateKey.generate(.p256)
        let template = CertificateTemplate(
            commonName: name, notBeforeAt: start, notAfterAt: start + hours * hour, dnsNames: [name])
        return try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key)
    }

    @Test(
        "a custom certificate gets a warning only when its renewal is overdue, and is never to be reset",
        arguments: [
            (24, 0, "ok"), (24, 17, "ok"), (24, 21, "warning"), (24, 25, "failure"), (24, -1, "failure"),
            (2_160, 1_500, "ok"), (8_760, 8_100, "warning"),
        ]
            as [(Int64, Int64, String)])
    func custom(hours: Int64, age: Int64, outcome: String) throws {
        let leaf = try Self.certificate("auth.example", from: Self.now - age * Self.hour, hours: hours)
        let server: JSON = [
            "environment": [
                "certificate": .string(leaf.pem), "certificate_authority": .string(try Self.certificate("ca").pem),
            ]
        ]
        let diagnosis = Diagnosis(now: Self.now)
        let finding = diagnosis.serverCertificate(server)
        #expect(finding.outcome.rawValue == outcome && !finding.advice.contains("--reset"))
        #expect(diagnosis.serverNames(server, ["members": [["name": "m1", "addresses": ["10.0.0.1:8443"]]]]) == nil)
    }

    @Test("the issuer URL must survive the loss of a member and be in the server certificate")
    func issuer() throws {
        func finding(_ issuer: String, isDefault: Bool = false, _ members: [String: [String]], named name: String)
            throws -> Finding
        {
            IssuerURLFinding(
                issuer: issuer, isDefault: isDefault, members: members, certificate: try Self.certificate(name),
                isCertificateCustom: true
            ).finding
        }
        let two = ["m1": ["m1:8443"], "m2": ["m2:443"]]
        #expect(try finding("https://m1:8443", isDefault: true, ["m1": ["m1:8443"]], named: "m1").outcome == .good)
        #expect(
            try finding("https://m1:8443", isDefault: true, two, named: "m1").detail.contains("is the address of m1"))
        #expect(try finding("https://m2", two, named: "m2").detail.contains("is the address of m2"))
        #expect(try finding("https://m0:8443", isDefault: true, two, named: "m0").detail.contains("removed member"))
        #expect(try finding("https://auth.example", two, named: "auth.example").outcome == .good)
        let local = ["m1": ["127.0.0.1:8441"], "m2": ["127.0.0.1:8442"]]
        #expect(
            IssuerURLFinding(
                issuer: "https://127.0.0.1:8441", isDefault: true, members: local, certificate: nil,
                isCertificateCustom: false
            ).finding.outcome == .good)
        let uncovered = try finding("https://auth.example", two, named: "m1")
        #expect(uncovered.outcome == .warning && !uncovered.advice.contains("--reset"))
    }

    @Test("every failed handshake is counted, and each cause is logged once a minute")
    func handshakeLog() {
        let failures = HandshakeFailures()
        let start = MonotonicInstant.now()
        #expect(failures.count(.notTLS, at: start) == 1)
        #expect(failures.count(.notTLS, at: start + .seconds(59)) == nil)
        #expect(failures.count(.timeout, at: start + .seconds(59)) == 1)
        #expect(failures.count(.notTLS, at: start + .seconds(60)) == 3)
    }
}
