import Bodies
import Cluster
import EventLoop
import HashTreeCollections
import JOSE
import Synchronization
import Testing
import TrustStore

@testable import API

@Suite("A rejected sign-in says why", .timeLimit(.minutes(30)))
struct SignInRejectionTests {
    private func exchange(_ token: String, _ served: ServedMember) async throws -> Reception {
        let body =
            "grant_type=\(OAuthName.tokenExchange)&subject_token_type=\(OAuthName.idTokenType)&subject_token=\(token)"
        return try await served.send(
            "POST", "/oauth2/token", body: body, fields: ["Content-Type: application/x-www-form-urlencoded"])
    }

    private func reason(_ token: String, _ served: ServedMember) async throws -> String {
        let response = try await exchange(token, served)
        #expect(response.status == 400 && response.json["error"] == "invalid_request", "\(response)")
        return response.json["error_description"]?.stringValue ?? ""
    }

    /// Replaces the rule that admits everyone with one for a group.
    private func requireGroup(_ served: ServedMember) async throws {
        for rule in served.member.view.state.issuers["corp"]?.rules ?? [] {
            _ = try await served.operate("DELETE", "/1.0/issuers/corp/rules/\(rule.name)")
        }
        _ = try await served.operate(
            "POST", "/1.0/issuers/corp/rules",
            ["match": ["groups": "hidden-group"], "scopes": ["read"], "audiences": ["@cluster"]])
    }

    private func groups(_ count: Int) -> JSON {
        .strings((0..<count).map { "0a1b2c3d-0000-4000-8000-00000000\(1_000 + $0)" } + ["hidden-group"])
    }

    @Test("each cause has its own message")
    func causes() async throws {
        try await MockIdentityProvider.with { provider, served in
            let now = served.member.time.roughSeconds
            let cases: [(claims: [String: JSON], words: String)] = [
                (
                    ["nbf": .integer(now + 3_000), "exp": .integer(now + 4_000)],
                    "clocks of the provider and the cluster"
                ),
                (["exp": .integer(now - 100)], "has expired"), (["aud": "other"], "audience"),
                (["sub": ""], "sub"), (["groups": groups(400)], "fewer groups"),
            ]
            for (claims, words) in cases {
                let text = try await reason(try provider.token(claims), served)
                #expect(text.contains(words) && !text.contains("no rule"), "\(text)")
            }
            _ = try await served.operate("POST", "/1.0/revocations", ["subject": "corp:ann"])
            #expect(try await reason(try provider.token(), served).contains("was revoked"))
        }
    }

    @Test("a missing rule shows the subject and the claim names, but no value of a rule")
    func noRule() async throws {
        try await MockIdentityProvider.with { provider, served in
            try await requireGroup(served)
            let text = try await reason(try provider.token(), served)
            #expect(text.contains("corp:ann") && text.contains("aud, exp, iat, iss, sub"), "\(text)")
            #expect(text.contains("lacks groups") && text.contains("UserInfo") && !text.contains("hidden-group"))
            let overage = try await reason(try provider.token(["_claim_names": ["groups": "src1"]]), served)
            #expect(overage.contains("too many") && !overage.contains("UserInfo"), "\(overage)")
            #expect(try await !reason(try provider.token(["groups": ["other"]]), served).contains("lacks"))
        }
    }

    @Test("a token with a bad signature learns nothing about rules or revocations")
    func badSignature() async throws {
        try await MockIdentityProvider.with { provider, served in
            try await requireGroup(served)
            _ = try await served.operate("POST", "/1.0/revocations", ["subject": "corp:ann"])
            let signature = try #require(try provider.token(["sub": "bob"]).split(separator: ".").last)
            let parts = try provider.token().split(separator: ".").dropLast() + [signature]
            let text = try await reason(parts.joined(separator: "."), served)
            #expect(text.contains("signature") && !text.contains("revoked") && !text.contains("groups"), "\(text)")
        }
    }

    @Test("an ID token with 200 groups is exchanged for a short token")
    func manyGroups() async throws {
        try await MockIdentityProvider.with { provider, served in
            try await requireGroup(served)
            let token = try provider.token([
                "groups": groups(200), "other": .string(String(repeating: "x", count: 1_500)),
            ])
            try #require(token.utf8.count > 12_000)
            let issued = try #require(try await exchange(token, served).json["access_token"]?.stringValue)
            #expect(issued.utf8.count < 2_000)
        }
    }

    @Test("the scopes and the discovery URL of an issuer reach the sign-in, and can be reset")
    func settings() async throws {
        try await MockIdentityProvider.with { provider, served in
            func location() async throws -> String {
                try await served.send(
                    "POST", "/ui/sign-in-provider", body: #"{"provider":"corp","redirect":"https://test/ui/"}"#,
                    fields: ["Sec-Fetch-Site: same-origin"]
                ).json["location"]?.stringValue ?? ""
            }
            let url = provider.state.withLock { $0.url } + "/flow/metadata"
            _ = try await served.operate(
                "PATCH", "/1.0/issuers/corp", ["login_scopes": ["groups", "openid"], "discovery_url": .string(url)])
            #expect(try await location().contains("&scope=openid%20groups&"))
            #expect(provider.count(of: "/flow/metadata") == 1)
            _ = try await served.operate("PATCH", "/1.0/issuers/corp", ["login_scopes": [], "discovery_url": ""])
            #expect(try await location().contains("&scope=openid%20profile%20email%20offline_access&"))
            #expect(provider.count(of: "/.well-known/openid-configuration") == 1)
        }
    }
}
