import Bodies
import Cluster
import HashTreeCollections
import JOSE
import Raft
import Testing
import TrustStore

@testable import API

@Suite("Credentials do not gain access", .timeLimit(.minutes(30)))
struct CredentialWideningTests {
    @Test("an application's token with the audience console is not a console session")
    func consoleAudience() async throws {
        try await ServedMember.with { served async throws in
            let token = try await served.mint("dave", ["admin"], ["audience": "console"])
            let cookie = "Cookie: __Secure-credence-\(served.member.view.state.cluster?.id ?? "")=\(token)"
            let response = try await served.send("GET", "/ui/sign-in", fields: ["Sec-Fetch-Site: same-origin", cookie])
            #expect(response.json["token"] == .null && response.json["refused"] != .null, "\(response)")
        }
    }

    @Test("only an administrator's client adds an audience in an exchange")
    func exchangeAudience() async throws {
        try await ServedMember.with { served async throws in
            func exchange(_ token: String, scope: JSON, _ more: String) async throws -> Reception {
                let client = try await served.operate(
                    "POST", "/1.0/clients",
                    ["name": .string("c\(served.member.view.index)"), "scopes": [scope], "audiences": ["**"]])
                let credentials =
                    "client_id=\(client["client_id"]?.stringValue ?? "")&client_secret=\(client["client_secret"]?.stringValue ?? "")"
                let body =
                    "\(credentials)&grant_type=\(OAuthName.tokenExchange)&subject_token_type=\(OAuthName.jwtType)&subject_token=\(token)"
                return try await served.send(
                    "POST", "/oauth2/token", body: body + more,
                    fields: ["Content-Type: application/x-www-form-urlencoded"])
            }
            let plain = try await served.mint("erin", ["write"])
            #expect(try await exchange(plain, scope: "write", "&audience=billing").json["error"] == "invalid_target")
            #expect(try await exchange(plain, scope: "write", "&resource=billing").json["error"] == "invalid_target")
            #expect(try await exchange(plain, scope: "write", "").status == 200)
            #expect(try await exchange(plain, scope: "admin", "&audience=billing").status == 200)
            let accented = try await served.mint("erin", ["write"], ["audience": "caf\u{E9}"])
            #expect(try await exchange(accented, scope: "write", "&audience=caf%C3%A9").status == 200)
            #expect(
                try await exchange(accented, scope: "write", "&audience=cafe%CC%81").json["error"] == "invalid_target")
        }
    }

    @Test("removing a rule that limits a later rule needs force")
    func ruleRemoval() async throws {
        try await MockIdentityProvider.with { _, served in
            let path = "/1.0/issuers/corp/rules"
            _ = try await served.operate(
                "POST", path, ["name": "shop", "match": ["groups": "shop"], "scopes": ["deploy"], "projects": ["shop"]])
            _ = try await served.operate(
                "POST", path, ["name": "ops", "match": ["groups": "ops"], "scopes": ["admin"]])
            let response = try await served.send("DELETE", path + "/shop", over: ServedMember.root)
            #expect(response.status == 409 && response.error.contains("ops"), "\(response)")
            _ = try await served.operate("DELETE", path + "/shop?force=true")
            _ = try await served.operate("DELETE", path + "/ops")
        }
    }

    @Test("an issuer cannot take the name of a built-in principal, and the doctor reports one that has")
    func reservedNames() async throws {
        try await MockIdentityProvider.with { _, served in
            for name in ["uid", "UID", "system", "cluster", String(repeating: "a", count: 64)] {
                let body: JSON = ["name": .string(name), "issuer": "https://127.0.0.1:1", "client_id": "credence"]
                let response = try await served.send("POST", "/1.0/issuers", body, over: ServedMember.root)
                #expect(response.status == 400 && response.error.contains("reserved"), "\(name): \(response)")
            }
            let keys = try #require(served.member.view.state.issuers["corp"]).keys
            try await served.member.propose(
                NewIssuer(name: "uid", issuer: "https://uid.example", audiences: ["a"], source: .file, keys: keys),
                by: TrustStore.Actor(id: "test", method: "unix", address: nil))
            let findings = try await served.operate("GET", "/1.0/doctor").arrayValue ?? []
            #expect(findings.contains { $0["check"] == "issuer name" && $0["outcome"] == "warning" })
        }
    }
}
