import Crypto
import JOSE
import Notation
import Testing

@testable import API
@testable import Health

@Suite("What `doctor` makes of the members' answers")
struct DiagnosisTests {
    private static let now: Int64 = 1_800_000_000
    private let diagnosis = Diagnosis(now: now)

    private static func member(_ name: String, _ changes: JSONObject = [:]) -> JSON {
        var entry: JSONObject = [
            "name": .string(name), "role": "voter", "state": "online", "lag": 0, "clock_skew_ms": 3, "version": "1.0.0",
            "certificate_expires_at": .string(RFC3339.text(now + 300 * 86_400)), "last_contact_ms": 10,
            "hears": .strings(["m1", "m2", "m3"].filter { $0 != name }),
        ]
        for change in changes.members { entry[change.name] = change.value }
        return .object(entry)
    }

    private static func status(_ members: [JSON], _ changes: JSONObject = [:]) -> JSON {
        var status: JSONObject = [
            "leader": "m1", "term": 2, "applied_index": 9, "halted": .null, "out_of_service": .null, "storage_trouble": .null,
            "recovering": false, "members": .array(members),
        ]
        for change in changes.members { status[change.name] = change.value }
        return .object(status)
    }

    private func bad(_ status: JSON) -> [String] {
        diagnosis.cluster(status).filter { $0.outcome != .good }.map { "\($0.check): \($0.outcome.rawValue)" }
    }

    private static let three = [member("m1"), member("m2"), member("m3")]

    @Test("three members in order give nothing to do")
    func healthy() {
        #expect(bad(Self.status(Self.three)) == [])
    }

    @Test(
        "each thing that goes wrong is named, once, with its member",
        arguments: [
            ("state", "offline", ["quorum: warning", "member m3: failure"]), ("lag", 1_001, ["member m3: warning"]), ("lag", 1_000, []),
            ("clock_skew_ms", -500, ["clock of m3: warning"]), ("clock_skew_ms", 499, []), ("clock_skew_ms", 5_000, ["clock of m3: failure"]),
            ("clock_skew_ms", .integer(.min), ["clock of m3: failure"]), ("version", "0.9.0", ["versions: warning"]),
            ("certificate_expires_at", .string(RFC3339.text(now + 29 * 86_400)), ["certificate of m3: warning"]),
            ("certificate_expires_at", .string(RFC3339.text(now)), ["certificate of m3: failure"]),
        ] as [(String, JSON, [String])])
    func oneMember(field: String, value: JSON, expected: [String]) {
        let others = field == "state" ? [Self.member("m1", ["hears": ["m2"]]), Self.member("m2", ["hears": ["m1"]])] : [Self.member("m1"), Self.member("m2")]
        #expect(bad(Self.status(others + [Self.member("m3", [field: value])])) == expected)
    }

    @Test("a member whose address is not in the certificate that clients see is named, with the command")
    func addresses() throws {
        let key = try PrivateKey.generate(.p256)
        let template = CertificateTemplate(commonName: "c", notBeforeAt: 0, notAfterAt: Self.now, dnsNames: ["m3.example"], ipAddresses: ["10.0.0.1"])
        let server: JSON = ["environment": ["certificate": .string(try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key).pem)]]
        func finding(_ addresses: [String]) -> Finding? {
            diagnosis.serverNames(server, Self.status(addresses.enumerated().map { Self.member("m\($0.offset + 1)", ["addresses": .strings([$0.element])]) }))
        }
        #expect(finding(["10.0.0.1:8443", "m3.example:8443"]) == nil)
        let missing = finding(["10.0.0.1:8443", "10.0.0.2:8443"])
        #expect(missing?.outcome == .warning && missing?.detail.contains("10.0.0.2 (m2)") == true && missing?.advice.contains("update-certificate --reset") == true)
    }

    @Test("no leader, a member out of service, and a lost majority are failures; whatever fails says what to do")
    func failures() {
        #expect(bad(Self.status(Self.three, ["leader": .null])) == ["leader: failure"])
        for name in ["halted", "out_of_service", "storage_trouble"] {
            #expect(bad(Self.status(Self.three, [name: "why"])) == ["this member: failure"])
        }
        let away = ["m2", "m3"].map { Self.member($0, ["state": "offline"]) }
        let findings = diagnosis.cluster(Self.status([Self.member("m1", ["hears": []])] + away))
        #expect(findings.contains { $0.check == "quorum" && $0.outcome == .failure })
        #expect(findings.allSatisfy { $0.outcome == .good || !$0.advice.isEmpty })
    }

    @Test("a link that is down one way shows on the side that does not hear")
    func pairs() {
        let deaf = Self.status([Self.member("m1"), Self.member("m2", ["state": "offline"]), Self.member("m3")])
        let findings = diagnosis.merging([], with: [
            DirectQuery(name: "m1", result: .status(Self.status(Self.three))), DirectQuery(name: "m2", result: .failed(reason: "refused")),
            DirectQuery(name: "m3", result: .status(deaf)),
        ])
        #expect(findings.map(\.outcome) == [.good, .warning, .failure])
        #expect(findings[2].detail == "cannot reach m2")
        let told = diagnosis.hearing(Self.status([Self.member("m1", ["hears": ["m2", "m3"]]), Self.member("m2", ["hears": ["m1"]]), Self.member("m3", ["hears": .null])]))
        #expect(told.map(\.outcome) == [.good, .failure], "one that does not tell is not said to hear nobody")
        #expect(told[1].detail == "cannot reach m3")
        let replicas = ["m2", "m3"].map { Self.member($0, ["role": "replica", "hears": ["m1"]]) }
        let kept = diagnosis.hearing(Self.status([Self.member("m1", ["role": "voter", "hears": ["m2", "m3"]])] + replicas))
        #expect(kept.map(\.outcome) == [.good, .good, .good], "replicas keep to the voters")
    }

    @Test("an overdue CRL fails, one that is due within a day warns")
    func lists() {
        func list(_ seconds: Int64) -> JSON {
            ["next_update": .string(RFC3339.text(Self.now + seconds))]
        }
        #expect(diagnosis.clusterList(list(0))?.outcome == .failure)
        #expect(diagnosis.clusterList(list(86_399))?.outcome == .warning)
        #expect(diagnosis.clusterList(list(86_400))?.outcome == .good)
    }

    @Test("without an active key no token can be made")
    func keys() {
        #expect(diagnosis.keys([["state": "retired", "algorithm": "ES256"]]).outcome == .failure)
        #expect(diagnosis.keys([["state": "active", "algorithm": "ES256"]]).outcome == .good)
    }
}
