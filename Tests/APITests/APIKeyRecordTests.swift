import Cluster
import Crypto
import JOSE
import Notation
import Testing

@Suite("API keys as records")
struct APIKeyRecordTests {
    private func create(_ served: ServedMember, as token: String, _ changes: JSONObject = [:]) async throws -> (
        key: String, id: String
    ) {
        let body = MockTokenIssuer.merged(
            ["api_key": true, "subject": "shop/1", "scopes": ["shop:a"], "audience": "shop.example"], changes)
        let created = try await served.send("POST", "/1.0/tokens", body: body.encodedString, token: token).metadata
        return (try #require(created["token"]?.stringValue), try #require(created["id"]?.stringValue))
    }

    private func entry(_ key: String, _ fields: JSONObject = [:]) -> JSON {
        MockTokenIssuer.merged(
            [
                "sha256": .string(Hex.encode(SHA256.hash(Array(key.utf8)))), "subject": "shop/1",
                "audience": ["shop.example"],
            ], fields)
    }

    @Test("a role edits its key within its limits, and a JWT cannot be edited")
    func edits() async throws {
        try await ServedMember.with { served async throws in
            let role = try await RoleKit(served: served).holder(of: RoleKit.shop)
            let (key, id) = try await create(served, as: role)
            let requests: [(JSON, Int)] = [
                (["scopes": ["other"]], 403), (["expires_at": .null], 403), (["audience": "x"], 403),
                (["role": ""], 403), (["scope": ["shop:b"]], 400), ([:], 400),
                (["scopes": ["shop:b"], "metadata": ["plan": "pro"]], 200),
            ]
            for (body, status) in requests {
                #expect(
                    try await served.send("PATCH", "/1.0/tokens/\(id)", body: body.encodedString, token: role).status
                        == status, "\(body.encodedString)")
            }
            let claims = try await AudienceKit(served: served).claims(key)
            #expect(claims["scope"] == "shop:b" && claims["metadata"] == ["plan": "pro"])
            let jwt = try await create(served, as: role, ["api_key": false, "name": "jwt"])
            #expect(
                try await served.send("PATCH", "/1.0/tokens/\(jwt.id)", body: #"{"name":"x"}"#, token: role).json
                    .encodedString.contains("JWT cannot be edited"))
        }
    }

    @Test("a caller who widens a key becomes its ancestor, and one who narrows it does not")
    func ancestors() async throws {
        try await ServedMember.with { served async throws in
            let editor = try await served.mint("editor", ["admin"])
            let keys = [
                try await create(served, as: served.adminToken), try await create(served, as: served.adminToken),
            ]
            for (key, body) in zip(keys, [#"{"scopes":["shop:b"]}"#, #"{"scopes":[]}"#]) {
                _ = try await served.send("PATCH", "/1.0/tokens/\(key.id)", body: body, token: editor)
            }
            _ = try await served.operate("POST", "/1.0/revoke", ["text": "editor", "with_descendants": true])
            #expect(try await RoleKit(served: served).reason(keys[0].key) == "token_revoked")
            #expect(try await RoleKit(served: served).reason(keys[1].key) == nil)
        }
    }

    @Test("a suspension covers later tokens, is explained and audited, and does not hide a key from a revocation")
    func suspension() async throws {
        try await ServedMember.with { served async throws in
            let role = try await RoleKit(served: served).holder(of: RoleKit.shop)
            let (key, id) = try await create(served, as: role)
            _ = try await create(served, as: role, ["subject": "shop/10"])
            for _ in 0..<2 {
                _ = try await served.operate(
                    "POST", "/1.0/subjects/suspend", ["subject": "shop/1", "reason": "unpaid"])
            }
            let later = try await served.mint("shop/1", ["x"])
            for token in [key, later] {
                #expect(
                    try await served.send("GET", "/auth/verify", token: token).fields["credence-reason"]
                        == "subject_suspended")
            }
            #expect(
                try await served.operate("GET", "/1.0/tokens?last_four=\(key.suffix(4))").arrayValue?.map {
                    $0["status"]
                } == ["suspended"])
            #expect(
                try await served.operate("POST", "/1.0/tokens/explain", ["token": .string(id), "accept_id": true])
                    .encodedString.contains("unpaid"))
            #expect(
                try await served.send("POST", "/1.0/subjects/resume", body: #"{"subject":"shop/1"}"#, token: role)
                    .status == 403)
            #expect(
                try await served.operate("POST", "/1.0/revoke", ["text": "shop/1", "dry_run": true])["stops"]?
                    .encodedString.contains(id) == true)
            _ = try await served.operate("POST", "/1.0/subjects/resume", ["subject": "shop/1"])
            #expect(try await RoleKit(served: served).reason(key) == nil)
            #expect(try await served.operate("POST", "/1.0/tokens/explain", ["token": .string(id)])["valid"] == false)
            _ = try await served.operate("POST", "/1.0/tokens/\(id)/rotate", [:])
            _ = try await served.operate("DELETE", "/1.0/tokens/\(id)")
            let kinds = try await served.operate("GET", "/1.0/audit?subject=shop/1")["entries"]?.arrayValue?.compactMap
            { $0["kind"]?.stringValue }
            #expect(
                kinds == [
                    "record_token", "suspend_subject", "suspend_subject", "resume_subject", "rotate_api_key",
                    "remove_named_token",
                ])
        }
    }

    @Test("an import reports differences, and corrects only the given fields when asked")
    func corrections() async throws {
        try await ServedMember.with { served async throws in
            let key = "legacy-0123456789abcdef"
            func run(_ fields: JSONObject, _ options: JSONObject = [:]) async throws -> JSON {
                try await served.operate(
                    "POST", "/1.0/tokens/import", MockTokenIssuer.merged(["keys": [entry(key, fields)]], options))
            }
            #expect(try await run([:], ["dry_run": true])["imported"] == 1)
            #expect(try await run(["metadata": ["a": 1]])["imported"] == 1)
            #expect(try await run(["scopes": ["shop:a"]])["different"] == 1)
            for count: JSON in [1, 0] {
                #expect(
                    try await run(["scopes": ["shop:a"], "subject": "shop/2"], ["latest": true])["updated"] == count)
            }
            let claims = try await AudienceKit(served: served).claims(key)
            #expect(claims["scope"] == "shop:a" && claims["sub"] == "shop/2" && claims["metadata"] == ["a": 1])
        }
    }

    @Test(
        "a key with a SHA-512 hash works, and a list revokes keys by hash or name without confirming an ambiguous one")
    func hashes() async throws {
        try await ServedMember.with { served async throws in
            let keys = (0..<4).map { "legacy-0123456789abcdef-\($0)" }
            let bytes = Array(keys[0].utf8)
            let long = JSON.string("sha512$$" + Hex.encode(SHA512.hash(bytes.span)))
            _ = try await served.operate(
                "POST", "/1.0/tokens/import",
                [
                    "keys": [
                        entry("", ["sha256": .null, "sha512": long]), entry(keys[1], ["name": "one"]),
                        entry(keys[2], ["name": "two"]), entry(keys[3], ["name": "two"]),
                    ]
                ])
            #expect(try await RoleKit(served: served).reason(keys[0]) == nil)
            #expect(
                try await served.operate("POST", "/1.0/revocations", ["token_ids": [long, "one", "two"]])["confirmed"]
                    == 2)
            for (key, reason) in zip(keys, ["token_revoked", "token_revoked", nil, nil]) {
                #expect(try await RoleKit(served: served).reason(key) == reason)
            }
        }
    }

    @Test("a plan counts the keys beyond those that it lists, and revokes them too")
    func manyKeys() async throws {
        try await ServedMember.with { served async throws in
            let body: JSON = ["keys": .array((0..<1_200).map { entry("legacy-0123456789-\($0)") })]
            _ = try await served.send(
                "POST", "/1.0/tokens/import", body: body.encodedString, token: served.mint("importer", ["admin"]))
            let result = try await served.operate(
                "POST", "/1.0/access/revoke", ["of": "importer", "with_descendants": true])
            #expect(result["revoked_count"] == 1_201 && result["remaining_count"] == 0)
            #expect(
                try await served.operate("GET", "/1.0/tokens?subject=shop/1&limit=5000").arrayValue?.count {
                    $0["revoked"] == true
                } == 1_200)
        }
    }

    @Test("a list rejects a misspelled filter, and warns of other unknown parameters")
    func parameters() async throws {
        try await ServedMember.with { served async throws in
            for target in [
                "tokens?sub=a", "tokens?Subject=a", "tokens?scopes=a", "clients?nmae=a", "revocations?subject=a",
            ] {
                #expect(
                    try await served.send("GET", "/1.0/" + target, token: served.adminToken).status == 400, "\(target)")
            }
            for (query, warns) in [("_=1", true), ("project=default", false)] {
                let response = try await served.send("GET", "/1.0/tokens?" + query, token: served.adminToken)
                #expect(response.status == 200 && (response.fields["warning"] != nil) == warns)
            }
        }
    }
}
