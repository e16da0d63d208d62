import Cluster
import Crypto
import EventLoop
import JOSE
import Notation
import Testing
import TrustStore

@testable import API

@Suite("Notices and findings about new administrators", .timeLimit(.minutes(30)))
struct AdministratorNoticeTests {
    private func saysAdministrator(_ served: ServedMember, _ method: String, _ path: String, _ body: JSON)
        async throws -> Bool
    {
        let answer = try await served.send(method, path, body, over: ServedMember.root)
        try #require((200..<300).contains(answer.status), "\(answer)")
        return answer.fields["credence-notice"]?.contains("cluster administrator") == true
    }

    private func authority(_ name: String) throws -> Certificate {
        let key = try PrivateKey.generate(.p256)
        let now = WallClock.nowSeconds()
        let template = CertificateTemplate(
            commonName: name, notBeforeAt: now - 60, notAfterAt: now + 86_400, isAuthority: true)
        return try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key)
    }

    private func warnings(_ served: ServedMember) async throws -> [String] {
        try await (served.operate("GET", "/1.0/doctor").arrayValue ?? []).compactMap {
            $0["check"] == "administrators" && $0["outcome"] == "warning" ? $0["detail"]?.stringValue : nil
        }
    }

    @Test("a response says so exactly if the request granted administration", arguments: [true, false])
    func notices(isAdmin: Bool) async throws {
        try await ServedMember.with { served async throws in
            let restricted = JSON.bool(!isAdmin)
            let scopes = JSON.strings([isAdmin ? "admin" : "read"])
            let client = try TestClient()
            let office = try authority("office")
            let request = try client.proof(renewing: "any")
            let requests: [(String, String, JSON)] = [
                (
                    "POST", "/1.0/certificates",
                    ["type": "client", "certificate": .string(client.certificate.pem), "restricted": restricted]
                ),
                ("PATCH", "/1.0/certificates/\(client.fingerprint)", ["restricted": restricted]),
                (
                    "POST", "/1.0/certificates",
                    ["type": "client", "name": "a", "token": true, "restricted": restricted]
                ),
                (
                    "POST", "/1.0/certificates/issue",
                    ["name": "b", "certificate_request": request, "restricted": restricted]
                ),
                ("POST", "/1.0/authorities", ["certificate": .string(office.pem), "restricted": restricted]),
                ("PATCH", "/1.0/authorities/\(office.fingerprint)", ["restricted": restricted]),
                ("POST", "/1.0/tokens", ["subject": "c", "scopes": scopes]),
                ("POST", "/rpc/v1", ["jsonrpc": "2.0", "id": 1, "method": "Filecoin.AuthNew", "params": [scopes]]),
                ("POST", "/1.0/clients", ["name": "d", "scopes": scopes]),
                ("POST", "/1.0/cluster/members", ["server_name": "e", "verifier": restricted]),
            ]
            while served.member.view.state.featureLevel < 2 { try await served.betweenQuestions() }
            for (method, path, body) in requests {
                #expect(try await saysAdministrator(served, method, path, body) == isAdmin, "\(method) \(path)")
            }
            let revocation = try await served.operate(
                "POST", "/1.0/revocations", ["certificate": .string(client.fingerprint)])
            let undo = "/1.0/revocations/\(try #require(revocation["id"]?.stringValue))"
            let undone = try await served.send("DELETE", undo, over: ServedMember.root)
            #expect((undone.fields["credence-notice"] != nil) == isAdmin, "\(undone)")
            let metrics: JSON = ["type": "metrics", "certificate": .string(try TestClient().certificate.pem)]
            #expect(try await !saysAdministrator(served, "POST", "/1.0/certificates", metrics))
        }
    }

    @Test("the doctor warns about an unrestricted CA, and about entries with projects that have no effect")
    func doctor() async throws {
        try await ServedMember.with { served async throws in
            let office = try authority("office")
            let client = try TestClient("kiosk")
            let deliberate: JSON = ["type": "client", "certificate": .string(try TestClient().certificate.pem)]
            _ = try await served.operate("POST", "/1.0/certificates", deliberate)
            #expect(try await warnings(served) == [])
            _ = try await served.operate("POST", "/1.0/authorities", ["certificate": .string(office.pem)])
            _ = try await served.operate(
                "POST", "/1.0/certificates",
                ["type": "client", "certificate": .string(client.certificate.pem), "projects": ["web"]])
            _ = try await served.operate(
                "POST", "/1.0/certificates", ["type": "client", "name": "phone", "token": true, "projects": ["web"]])
            #expect(try await warnings(served).map { $0.split(separator: " ").last } == ["office", "kiosk", "phone"])
            for path in ["/1.0/authorities/\(office.fingerprint)", "/1.0/certificates/\(client.fingerprint)"] {
                _ = try await served.operate("PATCH", path, ["restricted": true])
            }
            #expect(try await warnings(served).count == 1)
        }
    }
}
