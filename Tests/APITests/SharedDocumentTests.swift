import JOSE
import Testing

@testable import API

@Suite("Conditional and cross-origin requests", .timeLimit(.minutes(30)))
struct SharedDocumentTests {
    private static let documents = [
        "/.well-known/jwks.json", "/.well-known/openid-configuration", "/.well-known/oauth-authorization-server",
        "/statuslists/0",
    ]

    @Test("If-None-Match returns 304 until the document changes")
    func revalidation() async throws {
        try await ServedMember.with { served async throws in
            var tags: [String: String] = [:]
            for path in Self.documents + ["/openapi.json"] {
                let tag = try #require(try await served.send("GET", path).fields["etag"], "\(path)")
                for known in [tag, "W/\(tag)", "\"other\", \(tag)", "*"] {
                    let again = try await served.send("GET", path, fields: ["If-None-Match: \(known)"])
                    #expect(
                        again.status == 304 && again.body.isEmpty && again.fields["etag"] == tag,
                        "\(path) \(known): \(again)")
                }
                #expect(try await served.send("GET", path, fields: ["If-None-Match: \"other\""]).status == 200)
                tags[path] = tag
            }
            _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["issuer": "https://auth.example"])
            _ = try await served.operate("POST", "/1.0/keys", ["algorithm": "EdDSA"])
            for path in Self.documents.prefix(2) {
                #expect(
                    try await served.send("GET", path, fields: ["If-None-Match: \(tags[path] ?? "")"]).status == 200,
                    "\(path)")
            }
        }
    }

    @Test("CORS allows any origin to read keys and status lists, but nothing that needs a credential")
    func pages() async throws {
        try await ServedMember.with { served async throws in
            let page = ["Origin: https://app.example", "Sec-Fetch-Site: cross-site"]
            let preflight =
                page + ["Access-Control-Request-Method: GET", "Access-Control-Request-Headers: if-none-match"]
            for path in Self.documents {
                let answer = try await served.send("GET", path, fields: page)
                #expect(
                    answer.status == 200 && answer.fields["access-control-allow-origin"] == "*", "\(path): \(answer)")
                #expect(answer.fields["access-control-allow-credentials"] == nil)
                let asked = try await served.send("OPTIONS", path, fields: preflight)
                #expect(
                    asked.status == 204
                        && asked.fields["access-control-allow-headers"]?.contains("If-None-Match") == true,
                    "\(path): \(asked)")
                #expect(asked.fields["access-control-allow-methods"] == "GET, HEAD")
            }
            for path in ["/statuslists/99", "/crl/cluster.crl"] {
                let missing = try await served.send("GET", path, fields: page)
                #expect(
                    missing.status == 404 && missing.fields["access-control-allow-origin"] == "*",
                    "the page is told why")
            }
            for path in ["/1.0/keys", "/oauth2/token", "/auth/verify", "/metrics", "/1.0"] {
                for method in ["GET", "OPTIONS"] {
                    let answer = try await served.send(
                        method, path, token: served.adminToken, fields: method == "GET" ? page : preflight)
                    #expect(
                        answer.fields.keys.allSatisfy { !$0.hasPrefix("access-control-") },
                        "\(method) \(path): \(answer)")
                }
            }
        }
    }

    @Test("a settings update with an outdated If-Match changes nothing")
    func settings() async throws {
        try await ServedMember.with { served async throws in
            let path = "/1.0/cluster/settings"
            let tag = try #require(try await served.send("GET", path, over: ServedMember.root).fields["etag"])
            func change(_ voters: Int, _ condition: String) async throws -> Reception {
                try await served.send(
                    "PATCH", path, body: #"{"voters_max":\#(voters)}"#, fields: ["If-Match: \(condition)"],
                    over: ServedMember.root)
            }
            #expect(try await change(5, tag).status == 200)
            let late = try await change(7, tag)
            #expect(late.status == 412 && late.error.contains("have changed since you read them"), "\(late)")
            #expect(try await served.operate("GET", path)["voters_max"] == 5)
            #expect(try await change(7, "*").status == 200)
        }
    }
}
