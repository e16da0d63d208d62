import Bodies
import JOSE
import Testing

@testable import API

@Suite("The record of issued tokens, and the API's own audience", .timeLimit(.minutes(30)))
struct IssuanceRecordTests {
    private func issue(_ served: ServedMember) async throws -> (id: String, token: String) {
        let made = try await served.operate(
            "POST", "/1.0/tokens", ["subject": "ann", "scopes": ["orders:read"], "audience": "shop"])
        return (try #require(made["id"]?.stringValue), try #require(made["token"]?.stringValue))
    }

    @Test("every token gets one log line, which does not contain the token")
    func logLine() async throws {
        try await ServedMember.with { served in
            let (id, token) = try await issue(served)
            let lines = served.log.lines.filter { $0.contains(id) }
            #expect(lines.count == 1)
            for part in ["issued a token", "ann", "orders:read", "shop", "expires_at", "uid:0"] {
                #expect(lines.first?.contains(part) == true, "\(part) in \(lines)")
            }
            #expect(!served.log.text.contains(token))
        }
    }

    @Test("unnamed tokens are in the audit log only with audit_tokens=all, and are never stored")
    func auditLog() async throws {
        try await ServedMember.with { served in
            let before = try await issue(served).id
            _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["audit_tokens": "all"])
            let after = try await issue(served).id
            let audit = try await served.operate("GET", "/1.0/audit").encodedString
            #expect(!audit.contains(before) && audit.contains(after), "\(audit)")
            #expect(try await !served.operate("GET", "/1.0/tokens").encodedString.contains(after))
        }
    }

    @Test("with api_audience=required, only tokens for the cluster call the API, and others still verify")
    func audience() async throws {
        try await ServedMember.with { served in
            let issuer = try await served.operate("GET", "/1.0/cluster/settings")["issuer"] ?? .null
            let plain = try await served.mint("forest", ["admin"])
            let addressed = try await served.mint("ops", ["read"], ["audience": issuer])
            #expect(try await served.send("GET", "/1.0/tokens", token: plain).status == 200)
            let required: JSON = ["api_audience": "required"]
            let lockout = try await served.send("PATCH", "/1.0/cluster/settings", required, token: served.adminToken)
            #expect(lockout.status == 409)
            _ = try await served.operate("PATCH", "/1.0/cluster/settings", required)
            #expect(try await served.send("GET", "/1.0/tokens", token: plain).status == 403)
            #expect(try await served.send("GET", "/1.0/tokens", token: addressed).status == 200)
            #expect(try await served.send("GET", "/auth/verify", token: plain).status == 200)

            let client = try await served.operate(
                "POST", "/1.0/clients", ["name": "app", "scopes": ["read"], "audiences": ["@cluster"]])
            let body = [
                "grant_type=\(OAuthName.tokenExchange)", "subject_token=\(plain)",
                "subject_token_type=\(OAuthName.jwtType)",
                "client_id=\(client["client_id"]?.stringValue ?? "")",
                "client_secret=\(client["client_secret"]?.stringValue ?? "")",
            ]
            let exchanged = try await served.send(
                "POST", "/oauth2/token", body: body.joined(separator: "&"),
                fields: ["Content-Type: application/x-www-form-urlencoded"])
            #expect(exchanged.json["error"] == "invalid_target", "\(exchanged)")
        }
    }
}
