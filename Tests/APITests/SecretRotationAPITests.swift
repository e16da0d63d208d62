import Cluster
import Crypto
import JOSE
import Testing
import TrustStore

@Suite("Rotating all secrets")
struct SecretRotationAPITests {
    private static let path = "/1.0/cluster/rotate-secrets"

    @Test("every key changes, also during a key and CA rotation, and the command can be repeated with its own token")
    func rotation() async throws {
        try await ServedMember.with { served in
            _ = try await served.operate("POST", "/1.0/cluster/authority", [:])
            _ = try await served.operate("POST", "/1.0/keys", ["algorithm": "ES256"])
            _ = try await served.operate("POST", "/1.0/keys/import", Node(1).importing())
            let secrets = served.member.view.state.encryptedSecrets
            #expect(try await served.operate("POST", Self.path, ["since": 0, "dry_run": true])["token"] == nil)
            #expect(served.member.view.state.encryptedSecrets == secrets)
            var token = served.adminToken
            for _ in 0..<2 {
                let before = try await keys(served)
                let result = try await served.send("POST", Self.path, ["since": 0], token: token).metadata
                #expect(result["outcome"] == "rotated" && result["effective_everywhere"] == true)
                #expect(result["still_works"]?.arrayValue?.map { $0["kind"] } == ["imported_key"])
                #expect(try await before.isDisjoint(with: keys(served)))
                #expect(try await RoleKit(served: served).reason(token) == "key_retired")
                token = try #require(result["token"]?.stringValue)
            }
        }
    }

    @Test("the new admin token works when the API requires an audience")
    func audience() async throws {
        try await ServedMember.with { served in
            _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["api_audience": "required"])
            let token = try await served.operate("POST", Self.path, ["since": 0])["token"]?.stringValue
            #expect(try await served.send("GET", "/1.0/audit", token: token).status == 200)
        }
    }

    private func keys(_ served: ServedMember) async throws -> Set<[UInt8]> {
        let cluster = try #require(served.member.view.state.cluster)
        let certificates =
            cluster.serverCertificate
            + [cluster.caCertificate, cluster.formerAuthority?.certificate].compactMap(\.self)
        let published = try await served.send("GET", "/.well-known/jwks.json").json["keys"]?.arrayValue ?? []
        return Set(
            try certificates.map { try Certificate(der: $0).publicKey.spki } + published.map { $0.encoded() } + [
                cluster.dataKeyID
            ])
    }
}
