import Cluster
import Crypto
import JOSE
import Notation
import Testing
import TrustStore

@testable import API

@Suite("API keys")
struct APIKeyTests {
    private static let usual: JSONObject = [
        "api_key": true, "name": "orders-42", "subject": "customer/42", "scopes": ["orders"], "audience": "api.example",
    ]

    private func create(_ served: ServedMember, _ changes: JSONObject = [:]) async throws -> (key: String, id: String) {
        let created = try await served.operate("POST", "/1.0/tokens", MockTokenIssuer.merged(Self.usual, changes))
        return (try #require(created["token"]?.stringValue), try #require(created["id"]?.stringValue))
    }

    private func rotate(_ id: String, _ served: ServedMember, overlap: Int64) async throws -> String {
        let rotated = try await served.operate(
            "POST", "/1.0/tokens/\(id)/rotate", ["overlap_seconds": .integer(overlap)])
        #expect(rotated["id"] == .string(id))
        return try #require(rotated["token"]?.stringValue)
    }

    private func importing(_ keys: [String], _ served: ServedMember) async throws -> JSON {
        let entries: [JSON] = keys.map {
            ["sha256": .string(Hex.encode(SHA256.hash(Array($0.utf8)))), "subject": "old", "audience": ["api.example"]]
        }
        return try await served.operate("POST", "/1.0/tokens/import", ["keys": .array(entries)])
    }

    @Test("every route that verifies a token accepts a key, and returns its metadata as one claim")
    func routes() async throws {
        try await ServedMember.with { served async throws in
            let (key, id) = try await create(served, ["prefix": "acme", "metadata": ["sub": "root", "plan": "pro"]])
            #expect(key.wholeMatch(of: /acme_[0-9A-Za-z]{49}/) != nil)
            let forwarded = try await served.send(
                "GET", "/auth/verify?scope=orders&audience=api.example&claims=metadata", token: key)
            #expect(forwarded.fields["x-auth-subject"] == "customer/42" && forwarded.fields["x-auth-token-id"] == id)
            #expect(forwarded.fields["x-auth-claims"]?.contains("pro") == true)
            for query in ["scope=billing&audience=api.example", "audience=other.example"] {
                #expect(try await served.send("GET", "/auth/verify?\(query)", token: key).status == 403)
            }
            let claims = try await AudienceKit(served: served).claims(key)
            #expect(claims["sub"] == "customer/42" && claims["metadata"]?["plan"] == "pro" && claims["exp"] == nil)
            let kit = RoleKit(served: served)
            let introspected = try await kit.post(
                "/oauth2/introspect", form: kit.client(scopes: ["read"]) + "&token=\(key)")
            #expect(introspected.json["active"] == true && introspected.json["aud"] == "api.example")
            let record = try await served.operate("GET", "/1.0/tokens/\(id)")
            #expect(
                record["api_key"] == true && record["last_four"] == .string(String(key.suffix(4)))
                    && record["revoked"] == false)
            #expect(try await served.operate("GET", "/1.0/expiries?kind=token").encodedString.contains(id) == false)
        }
    }

    @Test(
        "a key cannot have a scope of the cluster, claims, or the options of a JWT",
        arguments: [
            ["scopes": ["read"]], ["scopes": ["role:shop"]], ["audience": []], ["claims": ["a": 1]],
            ["algorithm": "ES256"],
            ["not_before": 5], ["prefix": "a-b"], ["metadata": ["a": .string(String(repeating: "x", count: 1_024))]],
            ["api_key": false, "prefix": "acme"],
        ] as [JSONObject])
    func invalid(changes: JSONObject) async throws {
        try await ServedMember.with { served async throws in
            let body = MockTokenIssuer.merged(Self.usual, changes)
            #expect(try await served.send("POST", "/1.0/tokens", body, over: ServedMember.root).status == 400)
        }
    }

    @Test("a key neither calls the API nor can be exchanged, even if the cluster is its audience")
    func ownAPI() async throws {
        try await ServedMember.with { served async throws in
            let issuer = try #require(served.member.view.state.cluster?.issuer)
            let (key, _) = try await create(served, ["audience": .string(issuer)])
            #expect(try await served.send("GET", "/1.0", token: key).metadata["auth"] == "untrusted")
            let kit = AudienceKit(served: served)
            let response = try await kit.request(kit.client("gateway", ["scopes": ["orders"]]), exchanging: key)
            #expect(response.status == 400 && response.text.contains("API key"), "\(response)")
        }
    }

    @Test("a mistyped key is malformed, and the explanation names the checksum")
    func mistyped() async throws {
        try await ServedMember.with { served async throws in
            let (key, id) = try await create(served)
            let wrong = key.dropLast(10) + (key.dropLast(9).last == "a" ? "b" : "a") + key.suffix(9)
            #expect(try await AudienceKit(served: served).reason(String(wrong)) == "malformed")
            let explained = try await served.operate("POST", "/1.0/tokens/explain", ["token": .string(String(wrong))])
            #expect(explained.encodedString.contains("checksum"))
            _ = try await served.operate("DELETE", "/1.0/tokens/\(id)")
            #expect(try await AudienceKit(served: served).reason(key) == "unknown_key")
        }
    }

    @Test("each secret works for its own overlap, and revoking the ID ends all")
    func rotation() async throws {
        try await ServedMember.with { served async throws in
            let kit = AudienceKit(served: served)
            let (first, id) = try await create(served, ["prefix": "acme"])
            let second = try await rotate(id, served, overlap: 600)
            #expect(second.hasPrefix("acme_"))
            #expect(try await [kit.reason(first), kit.reason(second)] == [nil, nil])
            #expect(try await kit.claims(first)["exp"] != nil)
            let third = try await rotate(id, served, overlap: 600)
            #expect(try await [kit.reason(first), kit.reason(second), kit.reason(third)] == [nil, nil, nil])
            try await served.revoke(third)
            #expect(try await [kit.reason(second), kit.reason(third)] == ["token_revoked", "token_revoked"])
            #expect(
                try await served.send("POST", "/1.0/tokens/\(id)/rotate", [:], over: ServedMember.root).status == 409)
        }
    }

    @Test("a role creates, lists, rotates and revokes its own keys, within its limits")
    func role() async throws {
        try await ServedMember.with { served async throws in
            let kit = RoleKit(served: served)
            let holder = try await kit.holder(of: RoleKit.shop)
            let (_, foreign) = try await create(served, ["subject": "shop/other"])
            #expect(try await kit.issue(by: holder, ["api_key": true, "subject": "bank/alice"]).status == 403)
            let first = try await kit.token(by: holder, ["api_key": true, "metadata": ["plan": "pro"]])
            let claims = try await AudienceKit(served: served).claims(first)
            #expect(claims["exp"]?.integerValue == claims["iat"]?.integerValue.map { $0 + 30 * RoleKit.day })
            let id = try #require(claims["jti"]?.stringValue)
            #expect(
                try await served.send("GET", "/1.0/tokens", token: holder).metadata.arrayValue?.map { $0["id"] } == [
                    .string(id)
                ])
            #expect(try await served.send("POST", "/1.0/tokens/\(foreign)/rotate", [:], token: holder).status == 404)
            #expect(try await served.send("POST", "/1.0/tokens/import", ["keys": []], token: holder).status == 403)
            let rotated = try await served.send(
                "POST", "/1.0/tokens/\(id)/rotate", ["overlap_seconds": 60], token: holder)
            let second = try #require(rotated.metadata["token"]?.stringValue, "\(rotated)")
            // The previous secret ends within the new limit, but the key does not.
            _ = try await served.operate("PATCH", "/1.0/roles/shop", ["expires_in_max": 3_600])
            #expect(try await [kit.reason(first), kit.reason(second)] == ["role_changed", "role_changed"])
            #expect(
                try await served.send("POST", "/1.0/revoke", ["text": .string(second)], token: holder).status == 200)
            #expect(try await kit.reason(second) == "token_revoked")
        }
    }

    @Test("keys survive a rotation of the cluster's secrets, which reports the newest ones and counts the others")
    func secretRotation() async throws {
        try await ServedMember.with { served async throws in
            _ = try await importing((0..<202).map { "legacy-0123456789abcdef-\($0)" }, served)
            let result = try await served.operate("POST", "/1.0/cluster/rotate-secrets", ["since": 0])
            let entries = result["still_works"]?.arrayValue ?? []
            #expect(
                entries.contains {
                    $0["kind"] == "api_keys" && $0["summary"]?.stringValue?.hasPrefix("2 older") == true
                })
            #expect(entries.contains { $0["kind"] == "token" })
            #expect(try await AudienceKit(served: served).reason("legacy-0123456789abcdef-0") == nil)
        }
    }

    @Test("api_key_seconds_max limits new keys and is their default lifetime")
    func setting() async throws {
        try await ServedMember.with { served async throws in
            _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["api_key_seconds_max": 600])
            let claims = try await AudienceKit(served: served).claims(create(served).key)
            #expect(claims["exp"]?.integerValue == claims["iat"]?.integerValue.map { $0 + 600 })
            let longer = MockTokenIssuer.merged(Self.usual, ["expires_in": 601])
            #expect(try await served.send("POST", "/1.0/tokens", longer, over: ServedMember.root).status == 400)
        }
    }

    @Test("imported keys of any format work, and a repeated import writes nothing")
    func imported() async throws {
        try await ServedMember.with { served async throws in
            let keys = [
                "SG.abcdefghijklmnopqrstuv.wxyz0123456789", "eyJ0123456789abcdefghijklmnop",
                "5f4dcc3b-5aa7-65d6-1d83-27deb882cf99",
            ]
            #expect(try await importing(keys, served)["imported"] == 3)
            let kit = AudienceKit(served: served)
            for key in keys { #expect(try await kit.reason(key) == nil) }
            #expect(try await kit.reason(keys[0] + "x") == "unknown_key")
            try await served.revoke(keys[0])
            let index = served.member.view.state.lastCommandIndex
            #expect(
                try await importing(keys, served) == ["imported": 0, "already_stored": 2, "revoked": 1, "expired": 0])
            #expect(served.member.view.state.lastCommandIndex == index)
            #expect(try await kit.reason(keys[0]) == "token_revoked")
            let tooMany = JSON.array(Array(repeating: [:], count: 10_001))
            let refused = try await served.send(
                "POST", "/1.0/tokens/import", ["keys": tooMany], over: ServedMember.root)
            #expect(refused.status == 400 && refused.error.contains("10000"), "\(refused)")
        }
    }

    @Test("from= reads a password or a header, and two credentials are rejected")
    func places() async throws {
        try await ServedMember.with { served async throws in
            let (key, _) = try await create(served)
            let basic = "Authorization: Basic \(Base64.encode(Array("git:\(key)".utf8)))"
            let header = "X-API-Key: \(key)"
            let cases: [(query: String, fields: [String], status: Int)] = [
                ("", [basic], 401), ("", [header], 401), ("?from=basic", [basic], 200), ("?from=basic", [header], 401),
                ("?from=x-api-key", [header], 200), ("?from=x-api-key", [basic], 401),
                ("?from=basic,x-api-key", [basic], 200),
                ("?from=basic", ["Authorization: Bearer \(key)"], 200),
                ("?from=basic,x-api-key", [basic, header], 200), ("?from=basic,x-api-key", [basic, header + "x"], 401),
                ("?from=x-api-key", [header, header], 401), ("?from=basic", ["Authorization: Basic !"], 401),
                ("?from=basic", ["Authorization: Basic \(Base64.encode(Array("git:wrong".utf8)))"], 401),
                ("?from=cookie", [basic], 400),
            ]
            for (query, fields, status) in cases {
                let separator: String = query.isEmpty ? "?" : "&"
                let response = try await served.send(
                    "GET", "/auth/verify\(query)\(separator)audience=api.example", fields: fields)
                #expect(response.status == status, "\(query) \(response)")
                if status == 401 {
                    #expect(response.challenge?.hasPrefix("Basic") == query.contains("basic"), "\(query)")
                }
            }
        }
    }

    @Test("a key that is sent in place of an ID or a subject is refused, and appears nowhere")
    func secrecy() async throws {
        try await ServedMember.with { served async throws in
            let old = "5f4dcc3b5aa765d61d8327deb882cf99"
            _ = try await importing([old], served)
            let keys = [try await create(served).key, old]
            var seen = ""
            for key in keys {
                let text = JSON.string(key)
                let requests: [(String, JSON)] = [
                    ("/1.0/revocations", ["token_id": text]), ("/1.0/revocations", ["token_ids": [text]]),
                    ("/1.0/revocations", ["subject": text]), ("/1.0/access/revoke", ["of": text]),
                    ("/1.0/revoke", ["text": text, "kind": "owner", "unseen": true]),
                ]
                for (path, body) in requests {
                    let response = try await served.send("POST", path, body, over: ServedMember.root)
                    #expect([400, 404].contains(response.status), "\(path) \(response.status)")
                    seen += response.text
                }
                for target in [
                    "/1.0/tokens/\(key)", "/1.0/tokens?name_or_id=\(key)&limit=1", "/auth/envoy/orders?k=\(key)",
                ] {
                    _ = try await served.send("GET", target)
                }
                seen += try await served.operate("POST", "/1.0/tokens/explain", ["token": text]).encodedString
                seen += try await served.operate("POST", "/1.0/revoke", ["text": text]).encodedString
            }
            for path in ["/1.0/audit", "/1.0/tokens", "/1.0/revocations"] {
                seen += try await served.operate("GET", path).encodedString
            }
            seen += served.log.text
            #expect(
                seen.contains("import_api_keys") && seen.contains("name_or_id=REDACTED&limit=1")
                    && !keys.contains { seen.contains($0) })
        }
    }
}
