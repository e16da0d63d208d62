import Bodies
import Cluster
import Crypto
import EventLoop
import JOSE
import Notation
import Testing

@testable import API

@Suite("The cluster's issuer URL", .timeLimit(.minutes(30)))
struct IssuerTests {
    private func claims(_ token: String, _ served: ServedMember) async throws -> JSON {
        try await served.operate("POST", "/1.0/tokens/verify", ["token": .string(token)])
    }

    private func discovered(_ served: ServedMember) async throws -> JSON {
        try await served.send("GET", "/.well-known/openid-configuration").json
    }

    /// Fetches the status list that a token refers to. Returns the list's URI and its `sub` claim.
    private func list(of token: String, _ served: ServedMember) async throws -> (uri: String, subject: String?) {
        let uri = try #require(
            try await claims(token, served)["claims"]?["status"]?["status_list"]?["uri"]?.stringValue)
        let path = try #require(uri.dropFirst("https://".count).firstIndex(of: "/"))
        let answer = try await served.send("GET", String(uri[path...]))
        let payload = answer.text.split(separator: ".").dropFirst().first.flatMap { Base64URL.decode(String($0)) }
        return (uri, try JSON(parsing: try #require(payload, "\(uri): \(answer)"))["sub"]?.stringValue)
    }

    @Test("new tokens, discovery documents and status lists use a changed issuer; old ones remain valid")
    func change() async throws {
        try await ServedMember.with { served async throws in
            let former = try #require(try await discovered(served)["issuer"]?.stringValue)
            let old = try await served.mint("alice", ["read"], ["name": "old", "audience": .string(former)])
            #expect(try await list(of: old, served) == (former + "/statuslists/0", former + "/statuslists/0"))
            let settings = try await served.operate(
                "PATCH", "/1.0/cluster/settings", ["issuer": "https://auth.example"])
            #expect(settings["issuer"] == "https://auth.example")
            let document = try await discovered(served)
            #expect(
                document["issuer"] == "https://auth.example"
                    && document["jwks_uri"] == "https://auth.example/.well-known/jwks.json")
            let new = try await served.mint("alice", ["read"], ["name": "new"])
            #expect(try await claims(new, served)["claims"]?["iss"] == "https://auth.example")
            for token in [old, new] {
                #expect(try await claims(token, served)["valid"] == true)
                #expect(
                    try await served.operate("POST", "/1.0/tokens/explain", ["token": .string(token)])["valid"] == true)
                #expect(
                    try await served.send("GET", "/1.0/keys", token: token).status == 200,
                    "also where aud is the old name")
            }
            #expect(try await list(of: old, served) == (former + "/statuslists/0", former + "/statuslists/0"))
            let named = try await list(of: new, served)
            #expect(named.uri == named.subject && named.uri.hasPrefix("https://auth.example/statuslists/0."))
            #expect(
                try await served.send("GET", "/statuslists/0.0011223344556677").status == 404, "no name of this cluster"
            )
            let forged = try await served.send(
                "PATCH", "/1.0/cluster/settings", ["issuer": "http://auth.example"], over: ServedMember.root)
            #expect(forged.status == 400 && forged.error.contains("https://HOST"), "\(forged)")
        }
    }

    @Test("an assertion's audience may be the current issuer, a previous issuer, or the member's own URL")
    func assertions() async throws {
        try await ServedMember.with { served async throws in
            let client = try TestClient()
            _ = try await served.operate(
                "POST", "/1.0/certificates", ["type": "client", "certificate": .string(client.certificate.pem)])
            let former = try #require(try await discovered(served)["issuer"]?.stringValue)
            _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["issuer": "https://auth.example"])
            func status(_ audience: String) async throws -> Int {
                let assertion = try client.token([
                    "iss": .string(client.fingerprint), "aud": .string(audience),
                    "jti": .string(Hex.encode(SecureRandom.bytes(8))),
                ])
                let body =
                    "grant_type=client_credentials&client_assertion=\(assertion)&client_assertion_type=\(OAuthName.assertionType)"
                return try await served.send(
                    "POST", "/oauth2/token", body: body, fields: ["Content-Type: application/x-www-form-urlencoded"]
                ).status
            }
            for name in [former, "https://auth.example", "https://127.0.0.1:8443"] {
                #expect(try await status(name) == 200)
                #expect(try await status(name + "/oauth2/token") == 200)
            }
            for name in [
                "https://auth.example/oauth2/introspect", "https://elsewhere/oauth2/token", "/oauth2/token", "",
            ] { #expect(try await status(name) == 401) }
        }
    }
}
