import Cluster
import Crypto
import HashTreeCollections
import JOSE
import Raft
import Testing
import TrustStore

@testable import API

/// An identity provider's signing key, with helpers that sign its tokens.
private struct Provider {
    let key: JWSSigningKey
    let issuer = "https://sso.example/realms/corp"

    init() throws { key = try JWSSigningKey.generate(.es256) }

    var keys: JSON { ["keys": [(try? key.verificationKey.publicKey.map { try JWK($0).json }) ?? .null]] }

    var body: JSON { ["name": "Corp", "issuer": .string(issuer), "client_id": "credence", "keys": keys] }

    /// Signs a logout token. A claim set to null is omitted.
    func logout(_ changes: JSONObject = [:], at now: Int64, by other: JWSSigningKey? = nil) throws -> String {
        var claims: JSONObject = [
            "iss": .string(issuer), "sub": "alice", "aud": "credence", "iat": .integer(now), "exp": .integer(now + 120),
            "jti": "j1", "events": .object([LogoutToken.event: [:]]),
        ]
        for member in changes.members { claims[member.name] = member.value == .null ? nil : member.value }
        return String(
            decoding: try JWSCompact.sign(
                payload: JSON.object(claims).encoded(), type: "logout+jwt", with: other ?? key), as: UTF8.self)
    }
}

@Suite("External issuers, over the API", .timeLimit(.minutes(30)))
struct OtherIssuerTests {
    private static let form = "Content-Type: application/x-www-form-urlencoded"

    @Test("an issuer with static keys can be added, changed, given rules, and removed")
    func life() async throws {
        let provider = try Provider()
        try await ServedMember.with { served async throws in
            let added = try await served.operate("POST", "/1.0/issuers", provider.body)
            #expect(
                added["name"] == "corp" && added["audiences"] == ["credence"] && added["source"] == "file"
                    && added["keys"]?.arrayValue?.count == 1, "\(added.encodedString)")
            let rule: JSON = [
                "match": ["groups": ["admins", "ops-*"], "email_verified": "true"], "scopes": ["admin"],
            ]
            let name = try #require(
                try await served.operate("POST", "/1.0/issuers/corp/rules", rule)["name"]?.stringValue)
            let shown = try await served.operate("GET", "/1.0/issuers/Corp")
            #expect(
                shown["rules"]?.arrayValue?.first?["match"] == [
                    "groups": ["admins", "ops-*"], "email_verified": ["true"],
                ], "\(shown.encodedString)")
            let changed = try await served.operate("PATCH", "/1.0/issuers/corp", ["audiences": ["other"]])
            #expect(changed["audiences"] == ["other", "credence"] && changed["rules"] == shown["rules"])
            #expect(try await served.operate("GET", "/1.0/providers").arrayValue?.first?["client_id"] == "credence")
            _ = try await served.operate("DELETE", "/1.0/issuers/corp/rules/\(name)")
            #expect(try await served.operate("GET", "/1.0/issuers").arrayValue?.first?["rules"] == [])
            _ = try await served.operate("DELETE", "/1.0/issuers/corp")
            for path in ["/1.0/issuers", "/1.0/providers"] { #expect(try await served.operate("GET", path) == []) }
        }
    }

    @Test("an invalid issuer or rule is rejected with an error that names the problem")
    func mistakes() async throws {
        let provider = try Provider()
        try await ServedMember.with { served async throws in
            func refusal(_ changes: JSONObject, _ path: String = "/1.0/issuers") async throws -> String {
                guard case .object(var body) = provider.body else { return "" }
                if path != "/1.0/issuers" { body = [:] }
                for member in changes.members { body[member.name] = member.value == .null ? nil : member.value }
                let answer = try await served.send("POST", path, .object(body), token: served.adminToken)
                return "\(answer.status) \(answer.json["error"]?.stringValue ?? "")"
            }
            let cases: [(JSONObject, String)] = [
                (["client_id": .null], "audiences"), (["name": "a:b"], "lower-case"),
                (["keys": "nothing"], "no public keys"),
                (["keys": ["keys": [["kty": "oct", "k": "c2VjcmV0", "kid": "s"]]]], "shared secret"),
                (["keys_url": "https://a"], "cannot be combined"),
                (["keys": .null, "issuer": "https://a b"], "must have a valid host"), (["ca": "x"], "ca"),
                (["issuer": .string(served.member.view.state.cluster?.issuer ?? "")], "cluster itself"),
            ]
            for (changes, words) in cases {
                let told = try await refusal(changes)
                #expect(told.hasPrefix("400") && told.contains(words), "\(JSON.object(changes).encodedString): \(told)")
            }
            #expect(served.member.view.state.issuers.isEmpty)
            _ = try await served.operate("POST", "/1.0/issuers", provider.body)
            #expect(try await refusal([:]).hasPrefix("409"))
            for (changes, words) in [
                (["match": [:], "scopes": ["a"]], "sub=**"), (["match": ["a": 1], "scopes": ["a"]], "string"),
                (["match": ["a": "b"]], "scopes"),
            ] as [(JSONObject, String)] {
                let told = try await refusal(changes, "/1.0/issuers/corp/rules")
                #expect(told.hasPrefix("400") && told.contains(words), "\(told)")
            }
            #expect(
                try await refusal(["match": ["a": "b"], "scopes": ["a"]], "/1.0/issuers/nobody/rules").hasPrefix("404"))
        }
    }

    @Test("back-channel logout revokes the user's earlier tokens, and a replay revokes nothing more")
    func logout() async throws {
        let provider = try Provider()
        try await ServedMember.with { served async throws in
            _ = try await served.operate("POST", "/1.0/issuers", provider.body)
            func tell(_ token: String) async throws -> Reception {
                try await served.send(
                    "POST", "/oidc/backchannel-logout", body: "logout_token=\(token)", fields: [Self.form])
            }
            let now = served.member.time.roughSeconds - 30
            let token = try provider.logout(at: now)
            #expect(try await tell(token).status == 200)
            let revocation = RevocationTarget.name(ofSubject: "corp:alice")
            let stored = try #require(served.member.view.state.broadRevocations[revocation])
            #expect(stored.target == .subject("corp:alice", before: now), "who has signed in since stays")
            #expect(try await tell(token).status == 200)
            #expect(served.member.view.state.broadRevocations[revocation] == stored)
            #expect(try await tell(provider.logout(["sub": .null, "sid": "08a5"], at: now)).status == 200)
            #expect(
                served.member.view.state.broadRevocations[RevocationTarget.name(ofSession: "08a5", issuer: "corp")]
                    != nil)
        }
    }

    @Test("an invalid logout token, or one signed with another key, revokes nothing")
    func noLogout() async throws {
        let provider = try Provider()
        let stranger = try JWSSigningKey.generate(.es256)
        try await ServedMember.with { served async throws in
            _ = try await served.operate("POST", "/1.0/issuers", provider.body)
            let now = served.member.time.roughSeconds
            let wrong: [(JSONObject, String)] = [
                (["nonce": "n"], "nonce"), (["events": .null], "events"), (["events": ["other": [:]]], "events"),
                (["aud": "other"], "aud"), (["aud": .null], "aud"),
                (["iat": .null], "iat"), (["iat": .integer(now + 9_999)], "iat"),
                (["exp": .integer(now - 1)], "expired"), (["jti": .null], "jti"), (["sub": .null], "sub or sid"),
                (["iss": "https://sso.example/realms/corp/"], "iss"),
                (["exp": .null, "iat": .integer(now - LogoutToken.usableSecondsMax)], "expired"),
            ]
            var tokens = try wrong.map { (try provider.logout($0.0, at: now), $0.1) }
            tokens += [
                (try provider.logout(at: now, by: stranger), "is not one of the issuer's keys"), ("x", "JWT"),
                (try provider.logout(at: now) + "A", ""),
            ]
            for (token, words) in tokens {
                let answer = try await served.send(
                    "POST", "/oidc/backchannel-logout", body: "logout_token=\(token)", fields: [Self.form])
                #expect(
                    answer.status == 400 && answer.json["error_description"]?.stringValue?.contains(words) == true,
                    "\(words): \(answer)")
            }
            #expect(served.member.view.state.broadRevocations.isEmpty)
        }
    }

    @Test("the doctor and a metric report a failure to fetch an issuer's keys")
    func fault() async throws {
        let provider = try Provider()
        try await ServedMember.with { served async throws in
            _ = try await served.operate("POST", "/1.0/issuers", provider.body)
            let issuer = try #require(served.member.view.state.issuers["corp"])
            try await served.member.propose(
                NoteIssuerFetch(fault: "it answers with status 500", of: issuer),
                by: Actor(id: "test", method: "member", address: nil))
            let findings = try await served.operate("GET", "/1.0/doctor").arrayValue ?? []
            let finding = try #require(findings.first { $0["check"] == "issuer corp" })
            #expect(
                finding["outcome"] == "warning" && finding["detail"]?.stringValue?.contains("status 500") == true
                    && finding["alarm"] == "an-issuers-keys")
            let metrics = try await served.send("GET", "/metrics", token: served.adminToken)
            let text = String(decoding: metrics.body, as: UTF8.self)
            #expect(
                text.contains(#"credence_issuer_fault_seconds{issuer="corp",fault="it answers with status 500"} "#),
                "\(text)")
        }
    }
}
