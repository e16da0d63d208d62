import Cluster
import Crypto
import EventLoop
import JOSE
import Notation
import Testing
import Tokens

@Suite("Requests about API keys")
struct APIKeyRequestTests {
    @Test("a list is filtered by status, role and name")
    func filters() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let backend = try await RoleKit(served: served).holder(of: KeyKit.backend)
            let active = try await kit.create(by: backend)
            let expired = try await kit.create(["name": "old"], by: backend)
            let disabled = try await kit.create()
            _ = try await served.operate("PATCH", expired.path, ["expires_at": "2020-01-01"])
            _ = try await served.operate("PATCH", disabled.path, ["disabled": true])
            #expect(try await kit.listed("status=expired") == [expired.id])
            #expect(try await kit.listed("role=backend") == [active.id, expired.id])
            #expect(try await kit.listed("role=other", by: backend).isEmpty)
            #expect(try await kit.listed("name=production") == [active.id, disabled.id])
            #expect(try await kit.listed("name=production&order=newest&status=disabled") == [disabled.id])
            #expect(try await kit.listed("name=\(active.id)").isEmpty)
            #expect(try await kit.listed("name=production", by: backend) == [active.id])
            for query in [
                "status=dead", "status=", "revoked=true", "audience=api.example", "filter=name+eq+old", "role=other",
                "expired=true", "metadata.plan=pro", "page=2",
            ] {
                #expect(try await kit.send("GET", "/1.0/tokens?\(query)").status == 400, "\(query)")
            }
        }
    }

    @Test("of concurrent edits with the same ETag, exactly one succeeds")
    func concurrentEdits() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let key = try await kit.create()
            let tag = try #require(try await kit.send("GET", key.path).fields["etag"])
            let statuses = try await withThrowingTaskGroup(of: Int.self) { group in
                for number in Int64(1)...8 {
                    group.addTask {
                        try await kit.send(
                            "PATCH", key.path, ["metadata": ["n": .integer(number)]], fields: ["If-Match: \(tag)"]
                        ).status
                    }
                }
                return try await group.reduce(into: []) { $0.append($1) }
            }
            #expect(statuses.sorted() == [200] + Array(repeating: 412, count: 7))
        }
    }

    @Test("a key is created with an expiry time in any offset, within the limits of its role")
    func expiry() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let key = try await kit.create(["expires_at": "2099-03-01T13:00:00.5+01:00"])
            #expect(try await served.operate("GET", key.path)["expires_at"] == "2099-03-01T12:00:00Z")
            let backend = try await RoleKit(served: served).holder(of: KeyKit.backend, ["expires_in_max": 3_600])
            let soon = JSON.integer(WallClock.nowSeconds() + 600)
            _ = try await kit.create(["expires_at": soon], by: backend)
            let rejected: [(changes: JSONObject, status: Int)] = [
                (["expires_at": "2099-03-01"], 403), (["expires_at": "2020-01-01"], 400),
                (["expires_at": soon, "expires_in": 60], 400), (["expires_at": soon, "api_key": false], 400),
            ]
            for (changes, status) in rejected {
                let response = try await kit.send(
                    "POST", "/1.0/tokens", MockTokenIssuer.merged(KeyKit.usual, changes), by: backend)
                #expect(response.status == status, "\(response)")
            }
        }
    }

    @Test("metadata is rejected unless a list returns it unchanged to a released client")
    func metadata() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            func nested(_ depth: Int) -> JSON { (0..<depth).reduce(JSON.integer(1)) { inner, _ in ["a": inner] } }
            _ = try await kit.create(["metadata": nested(29)])
            let list = try JSON(trusting: try await kit.send("GET", "/1.0/tokens?name=production").body)
            #expect(list["metadata"]?.arrayValue?.first?["metadata"] == nested(29))
            _ = try await kit.create(["metadata": ["large": .double(1e20), "id": .integer(.max)]])
            for value in [nested(30), try JSON(parsing: #"{"id":12345678901234567890}"#)] {
                let response = try await kit.send(
                    "POST", "/1.0/tokens", MockTokenIssuer.merged(KeyKit.usual, ["metadata": value]))
                #expect(response.status == 400 && response.error.contains("metadata"), "\(response)")
            }
        }
    }

    @Test("a repeated creation names the key that exists")
    func repeatedCreation() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let first = try await kit.send("POST", "/1.0/tokens", .object(KeyKit.usual), fields: ["Idempotency-Key: a"])
            let second = try await kit.send(
                "POST", "/1.0/tokens", .object(KeyKit.usual), fields: ["Idempotency-Key: a"])
            #expect(second.status == 409 && second.fields["credence-error"] == "request_reused")
            #expect(
                second.metadata["id"] == first.metadata["id"] && second.fields["location"] == first.fields["location"])
            #expect(try await kit.listed("name=production").count == 1)
        }
    }

    @Test("a retry of a conditional edit or of a deletion succeeds again")
    func retries() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let backend = try await RoleKit(served: served).holder(of: KeyKit.backend)
            let key = try await kit.create(by: backend)
            let condition = "If-Match: " + (try #require(try await kit.send("GET", key.path).fields["etag"]))
            for (attempt, status) in [("a", 200), ("a", 200), ("b", 412)] {
                let response = try await kit.send(
                    "PATCH", key.path, ["name": "new"], by: backend, fields: [condition, "Idempotency-Key: \(attempt)"])
                #expect(response.status == status, "\(response)")
            }
            for _ in 0..<2 {
                let response = try await kit.send(
                    "DELETE", key.path + "?wait=1.5s", by: backend, fields: ["Idempotency-Key: c"])
                #expect(
                    response.metadata["effective_everywhere"] == true && response.fields["warning"] == nil,
                    "\(response)")
            }
            #expect(try await kit.send("DELETE", key.path, by: backend).status == 404)
        }
    }

    @Test("the plan for a replaced secret says how to keep the current one")
    func replacedSecret() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let replaced = try await kit.create()
            let current = try await kit.rotate(replaced, overlap: 3_600)
            for (text, isReplaced) in [(replaced.secret, true), (current.secret, false), (current.id, false)] {
                let plan = try await served.operate("POST", "/1.0/revoke", ["text": .string(text), "dry_run": true])
                #expect(plan.encodedString.contains("--end-overlap") == isReplaced, "\(plan)")
            }
        }
    }

    @Test("a name never chooses between the keys of two subjects", arguments: ["expires_at", "disabled"])
    func namesakes(field: String) async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let ended = try await kit.create()
            _ = try await served.operate(
                "PATCH", ended.path, field == "disabled" ? ["disabled": true] : ["expires_at": "2020-01-01"])
            let other = try await kit.create(["subject": "customer/43"])
            #expect(try await kit.listed("name_or_id=production&resolve=true") == [ended.id, other.id])
            let plan = try await served.operate("POST", "/1.0/revoke", ["text": "production", "dry_run": true])
            #expect(plan["outcome"] == "ambiguous")
            #expect(
                try await kit.send("POST", "/1.0/tokens/explain", ["token": "production", "accept_id": true]).status
                    == 409)
        }
    }

    @Test("a permanently revoked key does not make its name ambiguous")
    func reusedName() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            for number in 1...3 {
                let key = try await kit.create(["subject": .string("customer/\(number)")])
                #expect(try await kit.listed("name_or_id=production&resolve=true") == [key.id])
                #expect(try await kit.send("POST", "/1.0/revoke", ["text": "production"]).status == 200)
                #expect(try await !kit.works(key.secret))
            }
        }
    }

    @Test("a shorter wait names the member that has not confirmed")
    func waits() async throws {
        try await ThreeMembers.with { members async throws in
            let kit = KeyKit(served: members.served[0])
            let key = try await kit.create()
            // The stopped member cannot become stale while the test runs.
            _ = try await kit.served.operate(
                "PATCH", "/1.0/cluster/settings?wait=everywhere", ["max_staleness_milliseconds": 600_000])
            await members.end(2)
            let deletion = try await kit.send("DELETE", key.path + "?wait=50ms").metadata
            #expect(deletion["effective_everywhere"] == false)
            #expect(deletion["members"]?.arrayValue?.last == ["name": "n3", "reason": "waiting"])
            let mistyped = try await kit.send("POST", "/1.0/revocations?wait=always", ["subject": "customer/42"])
            #expect(mistyped.status == 201 && mistyped.fields["warning"]?.contains("wait was ignored") == true)
        }
    }

    @Test("the pages of an export have each key once, although the last key of a page is deleted")
    func exportPages() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            var paths: [String: String] = [:]
            for number in 1...7 { paths["k\(number)"] = try await kit.create(["name": .string("k\(number)")]).path }
            var names: [String] = []
            var cursor: APIKeyExport.Cursor?
            repeat {
                let page = APIKeyExport(
                    after: cursor, in: served.member.view.tokens, at: WallClock.nowSeconds(), tokensMax: 3)
                names += page.entries.compactMap { $0["name"]?.stringValue }
                if let last = names.last, let path = paths.removeValue(forKey: last) {
                    _ = try await served.operate("DELETE", path)
                }
                cursor = page.next.flatMap { APIKeyExport.Cursor($0.text) }
            } while cursor != nil
            #expect(names.sorted() == (1...7).map { "k\($0)" })
        }
    }

    @Test("keys that are exported and imported into an empty cluster keep their verdicts")
    func export() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let plain = try await kit.create([
                "metadata": ["plan": "pro"], "expires_at": "2099-01-01", "subject": #"CORP\\ann"#,
            ])
            let replaced = try await kit.create()
            let overlapping = try await kit.rotate(replaced, overlap: 0)
            let current = try await kit.rotate(overlapping, overlap: 3_600)
            let imported = "an-imported-key-with-another-hash"
            let sha512 = Hex.encode(SHA512.hash(Array(imported.utf8).span))
            _ = try await served.operate(
                "POST", "/1.0/tokens/import",
                ["keys": [["sha512": .string(sha512), "subject": "old", "audience": "api.example"]]])
            let importedID = try #require(try await kit.listed("subject=old").first)
            let afterImport = try await kit.rotate(KeyKit.Key(secret: imported, id: importedID), overlap: 3_600)
            let disabled = try await kit.create()
            let suspended = try await kit.create(["subject": "late"])
            let revoked = try await kit.create()
            _ = try await served.operate("PATCH", disabled.path, ["disabled": true])
            _ = try await served.operate("POST", "/1.0/subjects/suspend", ["subject": "late"])
            try await served.revoke(revoked.secret)

            let page = try await served.operate("POST", "/1.0/tokens/export")
            #expect(page["exported"] == 3 && page["next_after"] == .null)
            #expect(page["left_out"] == ["expired": 0, "revoked": 1, "disabled": 1, "suspended": 1, "jwt": 1])
            let entries = try await served.operate("GET", "/1.0/audit?kind=record_key_export")["entries"]?.arrayValue
            #expect(entries?.map { $0["summary"] } == [["count": 3]])

            // The end of an overlap must not become the expiry of the key.
            let again = try await served.operate(
                "POST", "/1.0/tokens/import", ["keys": page["keys"] ?? .null, "update": true])
            #expect(again["updated"] == 0 && again["already_stored"] == 5)

            let secrets =
                [plain, replaced, overlapping, current, afterImport, disabled, suspended, revoked].map(\.secret) + [
                    imported
                ]
            try await ServedMember.with { empty async throws in
                _ = try await empty.operate("POST", "/1.0/tokens/import", ["keys": page["keys"] ?? .null])
                var accepted = 0
                for secret in secrets {
                    let before = try await MockTokenIssuer.verdict(secret, served)
                    let after = try await MockTokenIssuer.verdict(secret, empty)
                    #expect(after["valid"] == before["valid"])
                    guard before["valid"] == true else { continue }
                    accepted += 1
                    for claim in ["sub", "aud", "scope", "exp", "metadata"] {
                        #expect(after["claims"]?[claim] == before["claims"]?[claim])
                    }
                }
                #expect(accepted == 5)
            }
        }
    }
}
