import Cluster
import Crypto
import JOSE
import Testing
import TrustStore

@Suite("The audiences for which a token's signer is trusted", .timeLimit(.minutes(10)))
struct TrustedAudienceTests {
    private func introspect(_ token: String, _ served: ServedMember) async throws -> JSON {
        try await served.send(
            "POST", "/oauth2/introspect", body: "token=\(token)", token: served.adminToken,
            fields: ["Content-Type: application/x-www-form-urlencoded"]
        ).json
    }

    /// The verdicts of `/auth/verify`, TokenReview and introspection.
    private func accepts(_ token: String, for audience: String, _ served: ServedMember) async throws -> [Bool] {
        let review: JSON = [
            "apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview",
            "spec": ["token": .string(token), "audiences": [.string(audience)]],
        ]
        return [
            try await served.send("GET", "/auth/verify?audience=\(audience)", token: token).status == 200,
            try await served.send("POST", "/kubernetes/tokenreview", review).json["status"]?["authenticated"] == true,
            try await introspect(token, served)["aud"]?.arrayValue?.contains(.string(audience)) == true,
        ]
    }

    @Test("an external token passes only for the audiences of its issuer")
    func external() async throws {
        try await ServedMember.with { served in
            let provider = try MockTokenIssuer()
            try await provider.add(to: served, ["audiences": ["a.example"]], match: ["sub": "app"], scopes: ["admin"])
            let cluster = try #require(served.member.view.state.cluster?.issuer)
            let token = try provider.token(["aud": ["a.example", "b.example", .string(cluster)]])
            #expect(try await accepts(token, for: "a.example", served) == [true, true, true])
            #expect(try await accepts(token, for: "b.example", served) == [false, false, false])
            #expect(try await served.send("GET", "/1.0/tokens", token: token).status == 403)
            _ = try await served.operate("PATCH", "/1.0/issuers/corp", ["audiences": ["a.example", .string(cluster)]])
            #expect(try await served.send("GET", "/1.0/tokens", token: token).status == 200)
        }
    }

    @Test("the secret of a Filecoin node cannot sign for a service", arguments: ["forest", "lotus"])
    func nodeSecret(kind: String) async throws {
        try await ServedMember.with { served in
            let node = Node(1)
            _ = try await served.operate("POST", "/1.0/keys/import", node.importing(kind))
            let token = node.token(#"{"Allow":["billing:write"],"aud":["b.example"]}"#)
            #expect(try await accepts(token, for: "b.example", served) == [false, false, false])
            let kit = AudienceKit(served: served)
            let client = try await kit.client("c", ["scopes": ["billing:write"]])
            for audiences in [[], ["b.example"]] {
                #expect(try await kit.error(client, for: audiences, exchanging: token) == "invalid_target")
            }
            #expect(try await served.send("GET", "/auth/verify", token: node.readToken).status == 200)
        }
    }

    @Test("an exchange gives the token of a Filecoin node no audience")
    func exchangedNodeToken() async throws {
        try await ServedMember.with { served in
            let node = Node(1)
            _ = try await served.operate("POST", "/1.0/keys/import", node.importing())
            let kit = AudienceKit(served: served)
            let client = try await kit.client("c", ["scopes": ["read"], "audiences": ["@cluster"]])
            let token = try await kit.token(client, exchanging: node.readToken)
            let cluster = try #require(served.member.view.state.cluster?.issuer)
            #expect(try await accepts(token, for: cluster, served) == [false, false, false])
            #expect(try await served.send("GET", "/auth/verify", token: token).status == 200)
            let admin = try await kit.client("a", ["scopes": ["admin"], "audiences": ["@cluster", "a.example"]])
            #expect(try await kit.error(admin, for: ["a.example"], exchanging: node.readToken) == "invalid_target")
        }
    }

    @Test("an admin token or client for one service is not listed as reaching another")
    func serviceAdministrator() async throws {
        try await ServedMember.with { served in
            let body: JSON = ["name": "shop", "subject": "shop", "scopes": ["admin"], "audience": "a.example"]
            _ = try await served.operate("POST", "/1.0/tokens", body)
            _ = try await AudienceKit(served: served).client("till", ["scopes": ["admin"], "audiences": ["a.example"]])
            for audience in ["a.example", "b.example"] {
                let items = try await served.operate("GET", "/1.0/access?audience=\(audience)")["items"]?.arrayValue
                let listed = items?.filter { $0["name"] == "shop" || $0["name"] == "till" }
                #expect(listed?.count == (audience == "a.example" ? 2 : 0))
            }
        }
    }

    @Test("introspection reports a restricted certificate's token as active only if it has a project")
    func projects() async throws {
        try await ServedMember.with { served in
            for projects in [[], ["orders"]] {
                let key = try TestClient()
                let entry: JSON = [
                    "type": "client", "certificate": .string(key.certificate.pem), "projects": .strings(projects),
                ]
                _ = try await served.operate("POST", "/1.0/certificates", entry)
                let token = try await AudienceKit(served: served).token(.init(channel: .tlsWith(key.certificate)))
                #expect(try await introspect(token, served)["active"] == .bool(!projects.isEmpty))
            }
        }
    }
}
