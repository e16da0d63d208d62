import Crypto
import JOSE
import Notation
import Testing

@testable import API
@testable import Cluster

@Suite("An operator's questions about certificates", .timeLimit(.minutes(30)))
struct CertificateQuestionTests {
    private func history(of text: String, _ served: ServedMember) async throws -> [JSON] {
        let page = try await served.operate("GET", "/1.0/audit?subject=\(text)")
        let newestFirst = try await served.operate("GET", "/1.0/audit?subject=\(text)&before=")
        #expect(page["entries"]?.arrayValue == newestFirst["entries"]?.arrayValue?.reversed())
        return page["entries"]?.arrayValue ?? []
    }

    @Test(
        "the history follows a certificate until after its removal, with and without the index",
        arguments: [false, true])
    func history(isIndexed: Bool) async throws {
        try await ServedMember.with { served async throws in
            let dana = try await served.trustNew("dana", ["restricted": true])
            _ = try await served.trustNew("erik")
            let path = "/1.0/certificates/\(dana.fingerprint)"
            _ = try await served.operate("PATCH", path, ["restricted": false])
            let revocation = try await served.operate(
                "POST", "/1.0/revocations", ["certificate": .string(dana.fingerprint)])
            _ = try await served.operate("DELETE", "/1.0/revocations/\(revocation["id"]?.stringValue ?? "")")
            while isIndexed, try await served.member.extendAuditIndex() {}
            var expected: [JSON] = ["add_certificate", "change_certificate", "revoke", "withdraw_revocation"]
            for text in ["dana", dana.fingerprint, String(dana.fingerprint.prefix(12))] {
                let entries = try await history(of: text, served)
                #expect(entries.compactMap { $0["kind"] } == expected, "\(text)")
                #expect(entries.allSatisfy { $0["target_name"] == "dana" })
            }

            let replacement = try TestClient("other")
            _ = try await served.operate("PATCH", path, ["certificate": .string(replacement.certificate.pem)])
            _ = try await served.operate("DELETE", "/1.0/certificates/\(replacement.fingerprint)")
            while isIndexed, try await served.member.extendAuditIndex() {}
            expected += ["change_certificate", "remove_certificate"]
            let entries = try await history(of: "dana", served)
            #expect(entries.compactMap { $0["kind"] } == expected)
            #expect(
                try await history(of: String(replacement.fingerprint.prefix(12)), served) == Array(entries.suffix(2)))
            #expect(entries.last?["summary"]?["name"] == "dana")
            #expect(try await history(of: "dana&kind=add,remove_certificate", served).count == 2)
        }
    }

    @Test("a role sees no certificate in the history of its subjects")
    func historyOfRole() async throws {
        try await ServedMember.with { served async throws in
            let holder = try await RoleKit(served: served).holder(of: RoleKit.shop)
            _ = try await served.trustNew("shop/alice")
            let response = try await served.send("GET", "/1.0/audit?subject=shop/alice", token: holder)
            #expect(response.status == 200 && response.metadata["entries"] == [], "\(response)")
        }
    }

    @Test("an entry shows its subject, issuer, serial number and validity")
    func details() async throws {
        try await ServedMember.with { served async throws in
            let client = try await served.trustNew("Zoë, Jr.")
            let entry = try await served.operate("GET", "/1.0/certificates/\(client.fingerprint)")
            #expect(entry["subject"] == #"CN=Zoë\, Jr."# && entry["issuer"] == entry["subject"])
            let serial = try #require(entry["serial"]?.stringValue)
            #expect(Hex.decode(serial) == Array(client.certificate.serial.drop { $0 == 0 }))
            #expect(entry["expires_at"] == .string(RFC3339.text(client.certificate.notAfterAt)))

            let plan = try await served.operate("POST", "/1.0/revoke", ["text": .string(serial), "dry_run": true])
            #expect(plan["outcome"] == "no_match")
            #expect(plan["message"]?.stringValue?.contains(client.fingerprint) == true, "\(plan)")
        }
    }

    @Test("the list of administrators has each kind that grants administration, and nothing else")
    func administrators() async throws {
        try await ServedMember.with { served async throws in
            func names() async throws -> Set<String> {
                let items =
                    try await served.operate("GET", "/1.0/access?administrators=true")["items"]?.arrayValue ?? []
                return Set(items.map { "\($0["kind"]?.stringValue ?? "") \($0["name"]?.stringValue ?? "")" })
            }
            let before = try await names()
            for (name, isAdministrator) in [("yes", true), ("no", false)] {
                let scope = isAdministrator ? "admin" : "write"
                _ = try await served.trustNew(name, ["restricted": .bool(!isAdministrator)])
                _ = try await served.mint(name, [scope], ["name": .string(name)])
                _ = try await served.operate(
                    "POST", "/1.0/clients",
                    ["name": .string(name), "scopes": .strings([scope]), "audiences": ["@cluster"]])
                let enrollment: JSON = [
                    "type": "client", "token": true, "name": .string(name), "restricted": .bool(!isAdministrator),
                ]
                #expect(
                    try await served.send("POST", "/1.0/certificates", enrollment, over: ServedMember.root).status
                        == 202)
            }
            _ = try await served.trustNew("metrics", ["type": "metrics"])
            let revoked = try await served.trustNew("revoked")
            _ = try await served.operate("POST", "/1.0/revocations", ["certificate": .string(revoked.fingerprint)])
            #expect(
                try await names().subtracting(before) == [
                    "certificate yes", "token yes", "client yes", "add_token yes",
                ])
            #expect(
                try await served.send("GET", "/1.0/access?administrators=true&of=yes", over: ServedMember.root).status
                    == 400)

            for (query, count) in [("", 0), ("&include_ended=true", 1)] {
                let page = try await served.operate("GET", "/1.0/expiries?kind=certificate&about=revoked" + query)
                #expect(page["items"]?.arrayValue?.count == count)
            }
        }
    }
}
