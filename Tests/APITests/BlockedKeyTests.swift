import JOSE
import Testing

@Suite("Keys that are rejected now, but can work again")
struct BlockedKeyTests {
    private struct Key {
        let secret: String
        let id: String
    }

    private func createKey(_ kit: RoleKit) async throws -> Key {
        let response = try await kit.issue(by: try await kit.holder(of: RoleKit.shop), ["api_key": true, "name": "k"])
        return Key(
            secret: try #require(response.metadata["token"]?.stringValue),
            id: try #require(response.metadata["id"]?.stringValue))
    }

    private func expire(_ key: Key, _ served: ServedMember) async throws {
        _ = try await served.operate("PATCH", "/1.0/tokens/\(key.id)", ["expires_at": "2020-01-01T00:00:00Z"])
    }

    /// The status and the obstacle in the key's record, which must be the same in its owner's list.
    private func state(of key: Key, _ served: ServedMember) async throws -> [JSON?] {
        let record = try await served.operate("GET", "/1.0/tokens/\(key.id)")
        let subject = try #require(record["subject"]?.stringValue)
        let item = try await served.operate("GET", "/1.0/access?of=\(subject)")["items"]?.arrayValue?.first
        #expect(item?["state"] == record["status"] && item?["blocked_by"] == record["blocked_by"])
        #expect(record["revoked"] == .bool(record["status"] == "revoked"))
        return [record["status"], record["blocked_by"]]
    }

    @Test("a key beyond a narrowed role is suspended, and the removal of the role counts and ends it")
    func narrowedRole() async throws {
        try await ServedMember.with { served async throws in
            let key = try await createKey(RoleKit(served: served))
            _ = try await served.operate("PATCH", "/1.0/roles/shop", ["scopes": ["other"]])
            #expect(try await state(of: key, served) == ["suspended", "role_changed"])
            #expect(try await served.operate("DELETE", "/1.0/roles/shop")["invalidated_tokens"] == 1)
            #expect(try await state(of: key, served) == ["revoked", nil])
        }
    }

    @Test("no edit revives an expired key that was revoked", arguments: ["/oauth2/revoke", "/1.0/revoke"])
    func expiredKey(route: String) async throws {
        try await ServedMember.with { served async throws in
            let kit = RoleKit(served: served)
            let key = try await createKey(kit)
            try await expire(key, served)
            #expect(try await state(of: key, served) == ["expired", "expired"])
            if route == "/1.0/revoke" {
                let result = try await served.operate("POST", route, ["text": .string(key.secret)])
                #expect(result["outcome"] == "revoked" && result["stops"]?.arrayValue?.first?["id"] == .string(key.id))
                #expect(!result.encodedString.contains("already revoked"))
            } else {
                let form = try await kit.client(scopes: ["admin"]) + "&token=\(key.secret)"
                #expect(try await kit.post(route, form: form).status == 200)
            }
            #expect(try await state(of: key, served) == ["revoked", nil])
            let edit = try await served.send(
                "PATCH", "/1.0/tokens/\(key.id)", ["expires_in": 60], over: ServedMember.root)
            #expect(edit.status == 409)
            #expect(try await kit.reason(key.secret) != nil)
        }
    }

    @Test("revoking an expired key again writes nothing to the log")
    func repeatedRevocation() async throws {
        try await ServedMember.with { served async throws in
            let kit = RoleKit(served: served)
            let key = try await createKey(kit)
            try await expire(key, served)
            let form = try await kit.client(scopes: ["admin"]) + "&token=\(key.secret)"
            for _ in 0..<3 { #expect(try await kit.post("/oauth2/revoke", form: form).status == 200) }
            let entries = try await served.operate("GET", "/1.0/audit").encodedString
            #expect(entries.ranges(of: "\"revoke_token\"").count == 1)
        }
    }

    @Test("a rotation is rejected with the cause if the new secret would not work")
    func rotation() async throws {
        try await ServedMember.with { served async throws in
            let key = try await createKey(RoleKit(served: served))
            func rotate() async throws -> Reception {
                try await served.send("POST", "/1.0/tokens/\(key.id)/rotate", [:], over: ServedMember.root)
            }
            _ = try await served.operate("PATCH", "/1.0/roles/shop", ["scopes": ["other"]])
            let narrowed = try await rotate()
            #expect(narrowed.status == 409 && narrowed.text.contains("role_changed"))
            try await expire(key, served)
            let expired = try await rotate()
            #expect(expired.status == 409 && expired.text.contains("extend it"))
            let explanation = try await served.operate("POST", "/1.0/tokens/explain", ["token": .string(key.secret)])
            #expect(explanation.encodedString.contains("can extend the key"))
        }
    }

    @Test("revoking by name warns about an expired key with the same name")
    func namesake() async throws {
        try await ServedMember.with { served async throws in
            let old = try await createKey(RoleKit(served: served))
            try await expire(old, served)
            let body: JSON = ["api_key": true, "name": "k", "subject": "shop/alice", "scopes": ["s"], "audience": "a"]
            _ = try await served.operate("POST", "/1.0/tokens", body)
            let result = try await served.operate("POST", "/1.0/revoke", ["text": "k"])
            #expect(result["outcome"] == "revoked" && result["warnings"]?.encodedString.contains(old.id) == true)
        }
    }
}
