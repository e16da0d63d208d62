import Cluster
import Crypto
import HashTreeCollections
import JOSE
import Notation
import Testing
import TrustStore

@testable import API

@Suite("Administrators are named", .timeLimit(.minutes(30)))
struct NamedAdministratorTests {
    private static let adminToken: JSON = ["subject": "probe", "scopes": ["admin"]]

    private func administers(_ served: ServedMember, token: String? = nil, as client: TestClient? = nil) async throws
        -> Bool
    {
        let channel: ServedMember.Channel = client.map { .tlsWith($0.certificate) } ?? .tls
        return try await served.send("POST", "/1.0/tokens", Self.adminToken, token: token, over: channel).status == 201
    }

    @Test("only an explicit false lifts a restriction, and an administrator gets no projects")
    func restriction() async throws {
        try await ServedMember.with { served async throws in
            let client = try TestClient()
            let path = "/1.0/certificates/\(client.fingerprint)"
            func status(_ method: String, _ body: JSON) async throws -> Int {
                try await served.send(method, path, body, over: ServedMember.root).status
            }
            _ = try await served.operate("POST", "/1.0/certificates", ["certificate": .string(client.certificate.pem)])
            #expect(try await status("PUT", ["name": "laptop", "type": "client"]) == 200)
            #expect(try await !administers(served, as: client))

            #expect(try await status("PATCH", ["restricted": false]) == 200)
            #expect(try await status("PUT", ["name": "laptop", "type": "client"]) == 200)
            #expect(try await status("PATCH", ["projects": ["web"]]) == 400)
            #expect(try await administers(served, as: client))

            #expect(try await status("PATCH", ["projects": ["web"], "restricted": true]) == 200)
            #expect(try await !administers(served, as: client))
        }
    }

    @Test("a node's secret administers the cluster only while its last import says so")
    func nodeSecret() async throws {
        try await ServedMember.with { served async throws in
            let node = Node(1)
            let steps: [(admin: JSON, administers: Bool)] = [
                (.null, false), (true, true), (.null, true), (false, false), (.null, false),
            ]
            for step in steps {
                let body = MockTokenIssuer.merged(node.importing().objectValue ?? [:], ["admin": step.admin])
                #expect(try await served.operate("POST", "/1.0/keys/import", body)["admin"] == .bool(step.administers))
                #expect(try await administers(served, token: node.adminToken) == step.administers)
                #expect(try await served.send("GET", "/auth/verify?scope=admin", token: node.adminToken).status == 200)
            }
            let rejection = try await served.send("GET", "/1.0/keys", token: node.adminToken)
            #expect(rejection.error.contains("--admin"), "\(rejection)")
        }
    }

    @Test("the cluster's own tokens for nodes call the API at both feature levels", arguments: [false, true])
    func ownSecret(holdsLevel: Bool) async throws {
        try await ServedMember.with(holdsFeatureLevel: holdsLevel) { served async throws in
            let call: JSON = ["jsonrpc": "2.0", "id": 1, "method": "Filecoin.AuthNew", "params": [["admin"]]]
            let response = try await served.send("POST", "/rpc/v1", call, over: ServedMember.root)
            let bytes = try #require(response.json["result"]?.stringValue.flatMap { Base64.decode($0) }, "\(response)")
            #expect(try await administers(served, token: String(decoding: bytes, as: UTF8.self)))
        }
    }

    @Test("a role revokes an administrator only by presenting the token")
    func role() async throws {
        try await ServedMember.with { served async throws in
            let holder = try await RoleKit(served: served).holder(of: [
                "name": "desk", "allow": ["revoke"], "subjects": ["**"],
            ])
            let created = try await served.operate("POST", "/1.0/tokens", ["subject": "ann", "scopes": ["admin"]])
            let token = try #require(created["token"]?.stringValue)
            let id = try #require(created["id"]?.stringValue)
            let laptop = try TestClient()
            _ = try await served.operate(
                "POST", "/1.0/certificates", ["certificate": .string(laptop.certificate.pem), "restricted": false])
            let client = try await AudienceKit(served: served).client("deployer", ["scopes": ["admin"]])
            try await MockTokenIssuer().add(
                to: served, ["audiences": ["@cluster"]], match: ["sub": "boss"], scopes: ["admin"])

            var attempts: [(path: String, body: JSON)] = [
                ("/1.0/revocations", ["token_id": .string(id)]),
                ("/1.0/revocations", ["certificate": .string(laptop.fingerprint)]),
            ]
            for subject in ["ann", laptop.fingerprint, client.id, "corp:boss"] {
                attempts += ["/1.0/revocations", "/1.0/subjects/suspend"].map { ($0, ["subject": .string(subject)]) }
            }
            for (path, body) in attempts {
                let response = try await served.send("POST", path, body, token: holder)
                #expect(response.status == 403 && response.error.contains("administrator"), "\(body): \(response)")
            }
            #expect(try await served.send("DELETE", "/1.0/tokens/\(id)", token: holder).status == 403)
            #expect(try await administers(served, token: token))
            #expect(try await administers(served, as: laptop))

            for body: JSON in [["subject": "bob"], ["subject": "corp:app"], ["token": .string(token)]] {
                let response = try await served.send("POST", "/1.0/revocations", body, token: holder)
                #expect(response.status < 300, "\(response)")
            }
            #expect(try await !administers(served, token: token))
        }
    }

    @Test("an enrollment token expires after a day")
    func enrollment() async throws {
        try await ServedMember.with { served async throws in
            _ = try await served.operate("POST", "/1.0/certificates", ["name": "phone", "token": true])
            let now = served.member.time.roughSeconds
            let record = try #require(served.member.view.state.addTokens.values.first)
            #expect(!record.isExpired(at: now + 80_000) && record.isExpired(at: now + 90_000))
        }
    }
}
