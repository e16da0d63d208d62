import Cluster
import JOSE
import Testing

@testable import API

@Suite("Audiences of clients, issuer rules and role certificates", .timeLimit(.minutes(30)))
struct AudienceTests {
    private func with(_ body: (AudienceKit) async throws -> Void) async throws {
        try await ServedMember.with { served async throws in try await body(AudienceKit(served: served)) }
    }

    @Test("a client gets tokens only for its listed audiences, and the first name is the default")
    func listed() async throws {
        try await with { kit in
            let client = try await kit.client("scraper", ["audiences": ["*.shop", "app", "docs"]])
            #expect(try await kit.claims(kit.token(client))["aud"] == "app")
            #expect(try await kit.claims(kit.token(client, for: ["eu.shop"]))["aud"] == "eu.shop")
            #expect(try await kit.error(client, for: ["vault"]) == "invalid_target")
            #expect(try await kit.error(client, for: ["app", "vault"]) == "invalid_target")
            #expect(try await kit.request(client, more: "&resource=https://vault").json["error"] == "invalid_target")
            let patternsOnly = try await kit.client("other", ["audiences": ["*.shop"]])
            #expect(try await kit.error(patternsOnly, for: []) == "invalid_target")
        }
    }

    @Test("a root URL may be requested with or without its slash, and the token has the listed spelling")
    func rootURL() async throws {
        try await with { kit in
            let listed: JSON = ["https://a.example", "http://b.example:81/", "https://c.example/mcp", "d.example"]
            let client = try await kit.client("agent", ["audiences": listed])
            let first = try await kit.token(client, for: ["https://a.example/", "http://b.example:81"])
            #expect(try await kit.claims(first)["aud"] == ["https://a.example", "http://b.example:81/"])
            let both = try await kit.token(client, for: ["https://a.example/", "https://a.example"])
            #expect(try await kit.claims(both)["aud"] == "https://a.example")
            let exchanged = try await kit.token(client, for: ["https://a.example/"], exchanging: first)
            #expect(try await kit.claims(exchanged)["aud"] == "https://a.example")
            #expect(try await kit.error(client, for: ["http://b.example:81"], exchanging: both) == "invalid_target")
            for other in [
                "https://a.example//", "http://a.example/", "https://c.example/mcp/", "d.example/", "https://",
            ] {
                #expect(try await kit.error(client, for: [other]) == "invalid_target", "\(other)")
            }
            let open = try await kit.client("open")
            #expect(try await kit.claims(kit.token(open, for: ["https://a.example/"]))["aud"] == "https://a.example/")
        }
    }

    @Test("removing an audience rejects the client's tokens for it, also after an exchange")
    func removal() async throws {
        try await with { kit in
            let client = try await kit.client("app", ["audiences": ["gateway", "docs"]])
            let gateway = try await kit.client("gateway", ["audiences": ["reports"], "exchange_from": ["gateway"]])
            let first = try await kit.token(client)
            let kept = try await kit.token(client, for: ["docs"])
            let exchanged = try await kit.token(gateway, exchanging: first)
            #expect(try await kit.claims(exchanged)["aud"] == "reports")
            _ = try await kit.served.operate("PATCH", "/1.0/clients/\(client.id)", ["audiences": ["docs"]])
            #expect(try await kit.reason(first) == "audience_mismatch")
            #expect(try await kit.reason(exchanged) == "audience_mismatch")
            #expect(try await kit.reason(kept) == nil)
        }
    }

    @Test("a gateway exchanges only the tokens that it receives, and only for its own audiences")
    func gateway() async throws {
        try await with { kit in
            let gateway = try await kit.client("gateway", ["audiences": ["reports"], "exchange_from": ["gateway"]])
            let received = try await kit.served.mint("ann", ["reports", "other"], ["audience": "gateway"])
            let claims = try await kit.claims(kit.token(gateway, for: ["reports"], exchanging: received))
            #expect(claims["sub"] == "ann" && claims["scope"] == "reports")
            #expect(try await kit.error(gateway, for: ["vault"], exchanging: received) == "invalid_target")
            for other: JSONObject in [["audience": "wiki"], [:]] {
                let token = try await kit.served.mint("ann", ["reports"], other)
                #expect(try await kit.error(gateway, for: ["reports"], exchanging: token) == "invalid_target")
            }
            let unlimited = try await kit.served.send(
                "PATCH", "/1.0/clients/\(gateway.id)", ["audiences": []], over: ServedMember.root)
            #expect(unlimited.status == 400, "\(unlimited)")
        }
    }

    @Test("an external token gets only the audiences of its rules, and the scopes of the rules that allow them")
    func issuerRules() async throws {
        try await with { kit in
            let issuer = try MockTokenIssuer()
            _ = try await kit.served.operate("POST", "/1.0/issuers", try issuer.settings())
            for (subject, scope, audience) in [
                ("app", "publish", "docs"), ("app", "deploy", "cd"), ("x", "a", "vault"),
            ] {
                _ = try await kit.served.operate(
                    "POST", "/1.0/issuers/corp/rules",
                    [
                        "match": ["sub": .strings([subject])], "scopes": .strings([scope]),
                        "audiences": .strings([audience]),
                    ])
            }
            let job = AudienceKit.Client()
            let token = try issuer.token()
            let claims = try await kit.claims(kit.token(job, exchanging: token))
            #expect(claims["aud"] == "docs" && claims["scope"] == "publish")
            #expect(try await kit.claims(kit.token(job, for: ["cd"], exchanging: token))["scope"] == "deploy")
            #expect(try await kit.error(job, for: ["vault"], exchanging: token) == "invalid_target")
            let mixed = try await kit.request(job, for: ["cd"], exchanging: token, more: "&scope=publish")
            #expect(mixed.json["error"] == "invalid_scope")
        }
    }

    @Test("a role's certificate stays within the role's audiences and lifetime")
    func roleCertificate() async throws {
        try await with { kit in
            let (sensor, key) = try await kit.roleCertificate(["audiences": ["plant"], "expires_in_max": 120])
            let response = try await kit.request(sensor, for: ["plant"], more: "&expires_in=3000")
            #expect(try #require(response.json["expires_in"]?.integerValue, "\(response)") <= 120)
            #expect(try await kit.error(sensor, for: ["vault"]) == "invalid_target")
            let own = JSON.string(sensor.id)
            #expect(try await kit.reason(key.token(seconds: 60, ["sub": own, "aud": "plant"])) == nil)
            #expect(try await kit.reason(key.token(seconds: 60, ["sub": own, "aud": "vault"])) == "role_changed")
            let gateway = try await kit.client(
                "gateway", ["audiences": ["plant", "vault"], "exchange_from": ["plant"]])
            let first = try await kit.token(sensor)
            #expect(try await kit.error(gateway, for: ["vault"], exchanging: first) == "invalid_target")
            let exchanged = try await kit.token(gateway, for: ["plant"], exchanging: first)
            #expect(try await kit.reason(exchanged) == nil)
            _ = try await kit.served.operate("PATCH", "/1.0/roles/plant", ["audiences": ["other"]])
            #expect(try await kit.reason(exchanged) == "role_changed")
            #expect(try await kit.reason(response.json["access_token"]?.stringValue ?? "") == "role_changed")
        }
    }

    @Test("a client with a secret gets a token that is bound to the certificate of its connection")
    func bound() async throws {
        try await with { kit in
            var client = try await kit.client("app")
            #expect(try await kit.request(client, more: "&certificate_bound=true").json["error"] == "invalid_request")
            let key = try TestClient()
            client.channel = .tlsWith(key.certificate)
            let response = try await kit.request(client, more: "&certificate_bound=true")
            let token = try #require(response.json["access_token"]?.stringValue, "\(response)")
            let path = "/auth/verify?scope=reports"
            #expect(try await kit.served.send("GET", path, token: token, over: client.channel).status == 200)
            #expect(try await kit.served.send("GET", path, token: token).status == 401)
        }
    }
}
