import Bodies
import Crypto
import JOSE
import Notation
import Testing

@testable import API

@Suite("Claims, projects and rejection reasons for services", .timeLimit(.minutes(30)))
struct CallerDetailsTests {
    private static let claims: JSON = ["tenant": "zoë 100%\r\nX-Auth-Subject: root", "level": 3, "tags": ["a", "b"]]

    private func introspect(_ token: String, _ more: String = "", at served: ServedMember) async throws -> Reception {
        try await served.send(
            "POST", "/oauth2/introspect", body: "token=\(token)\(more)", token: served.adminToken,
            fields: ["Content-Type: application/x-www-form-urlencoded"])
    }

    @Test("/auth/verify returns only the requested claims, as percent-encoded JSON")
    func requestedClaims() async throws {
        try await ServedMember.with { served async throws in
            let token: String = try await served.mint("alice", ["reports"], ["claims": Self.claims])
            let expected: String =
                #"{"tenant":"zo%C3%AB%20100%25\r\nX-Auth-Subject:%20root","level":3}"#
            let direct = try await served.send("GET", "/auth/verify?claims=tenant+absent+level+tenant", token: token)
            #expect(direct.status == 200 && direct.fields["x-auth-claims"] == expected, "\(direct)")
            #expect(direct.fields["x-auth-subject"] == "alice" && direct.fields["x-auth-projects"] == "")

            let envoy = try await served.send(
                "GET", "/auth/envoy/page?claims=tags", token: token, fields: ["Credence-Claims: tenant level"])
            #expect(envoy.fields["x-auth-claims"] == expected, "\(envoy)")

            let waiting = try await served.send(
                "GET", "/auth/verify?claims=tags&consistency=linearizable", token: token)
            #expect(waiting.fields["x-auth-claims"] == #"{"tags":["a","b"]}"#, "\(waiting)")

            #expect(try await served.send("GET", "/auth/verify", token: token).fields["x-auth-claims"] == nil)
            let rejected = try await served.send("GET", "/auth/verify?claims=level&scope=other", token: token)
            #expect(rejected.status == 403 && rejected.fields["x-auth-claims"] == nil)
        }
    }

    @Test("Introspection returns the requested claims in an object, where they cannot replace its own fields")
    func introspectedClaims() async throws {
        try await ServedMember.with { served async throws in
            let token: String = try await served.mint(
                "alice", ["reports"], ["claims": ["active": false, "projects": ["forged"], "level": 3]])
            let response = try await introspect(token, "&claims=active+projects+absent", at: served)
            #expect(response.json["claims"] == ["active": false, "projects": ["forged"]], "\(response)")
            #expect(response.json["active"] == true && response.json["projects"] == nil)
            #expect(try await introspect(token, at: served).json["claims"] == nil)
            #expect(try await introspect("x.y.z", "&claims=level", at: served).json == ["active": false])
        }
    }

    @Test("An empty or oversized list of claims is a bad request")
    func limit() async throws {
        try await ServedMember.with { served async throws in
            let token: String = try await served.mint("alice", ["reports"])
            let most: String = (1...RequestLimits.claimsMax).map { "c\($0)" }.joined(separator: "+")
            for (names, status) in [(most, 200), (most + "+more", 400), ("+", 400)] {
                #expect(try await served.send("GET", "/auth/verify?claims=\(names)", token: token).status == status)
                #expect(try await introspect(token, "&claims=\(names)", at: served).status == status)
            }
        }
    }

    @Test("A client that signs its own token cannot assert claims or projects")
    func selfSigned() async throws {
        try await ServedMember.with { served async throws in
            let client = try TestClient()
            let entry: JSON = [
                "type": "client", "certificate": .string(Base64.encode(client.certificate.der)), "restricted": true,
                "projects": ["plant"],
            ]
            _ = try await served.operate("POST", "/1.0/certificates", entry)
            let token: String = try client.token(["tenant": "other", "projects": ["other"]])
            let response = try await served.send(
                "GET", "/auth/verify?claims=tenant+projects+exp&project=plant", token: token)
            let claims = try JSON(parsing: response.fields["x-auth-claims"] ?? "")
            #expect(claims.objectValue?.members.map(\.name) == ["exp"], "\(response)")
            #expect(response.fields["x-auth-projects"] == "plant")
            let introspected = try await introspect(token, "&claims=tenant", at: served)
            #expect(introspected.json["claims"] == .object([:]) && introspected.json["projects"] == ["plant"])
        }
    }

    @Test("An external issuer's token has its own claims, and the projects of the matching rule")
    func issuer() async throws {
        try await ServedMember.with { served async throws in
            let issuer = try MockTokenIssuer()
            _ = try await served.operate("POST", "/1.0/issuers", try issuer.settings())
            _ = try await served.operate(
                "POST", "/1.0/issuers/corp/rules",
                ["match": ["sub": "app"], "scopes": ["deploy"], "projects": ["blue", "green"]])
            let token: String = try issuer.token(["repository": "shop", "projects": ["red"]])
            let response = try await served.send(
                "GET", "/auth/verify?claims=repository&audience=credence.example", token: token)
            #expect(response.fields["x-auth-projects"] == "blue green", "\(response)")
            #expect(response.fields["x-auth-claims"] == #"{"repository":"shop"}"#)
        }
    }

    @Test("Credence-Reason names a wrong audience, and does not disclose a revocation")
    func reasons() async throws {
        try await ServedMember.with { served async throws in
            let token: String = try await served.mint("alice", ["reports"], ["audience": "a"])
            let revoked: String = try await served.mint("bob", ["reports"])
            try await served.revoke(revoked)
            let cases: [(token: String, query: String, status: Int, reason: String?)] = [
                (token, "audience=a", 200, nil), (token, "audience=b", 403, "audience_mismatch"),
                (token, "audience=b&scope=other", 403, "audience_mismatch"),
                (token, "audience=a&scope=other", 403, "insufficient_scope"),
                ("x.y.z", "audience=a", 401, "malformed"), (revoked, "scope=reports", 401, "invalid_token"),
            ]
            for (token, query, status, reason) in cases {
                let response = try await served.send("GET", "/auth/verify?\(query)", token: token)
                #expect(response.status == status && response.fields["credence-reason"] == reason, "\(response)")
            }
            let response = try await served.send("GET", "/auth/verify?audience=b", token: token)
            #expect(response.challenge == #"Bearer error="insufficient_scope", error_description="audience_mismatch""#)
        }
    }
}
