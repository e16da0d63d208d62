import JOSE
import Testing

@Suite("What the role of a backend can do with its keys")
struct BackendRoleTests {
    @Test("it learns why its own rotated or mistyped key is rejected, but not why another team's is")
    func explaining() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let backend = try await RoleKit(served: served).holder(of: KeyKit.backend)
            let own = try await kit.create(by: backend)
            let foreign = try await kit.create(["subject": "billing/1"])
            _ = try await kit.rotate(own, overlap: 0)
            let foreignCurrent = try await kit.rotate(foreign, overlap: 0)
            func explain(_ text: String) async throws -> Reception {
                try await kit.send(
                    "POST", "/1.0/tokens/explain", ["token": .string(text), "accept_id": true], by: backend)
            }
            #expect(try await explain(own.secret).text.contains("a rotation replaced this secret"))
            let mistyped = own.secret.dropLast() + (own.secret.hasSuffix("a") ? "b" : "a")
            #expect(try await explain(String(mistyped)).text.contains("its checksum is wrong"))
            #expect(try await explain(String(own.secret.dropLast(9))).metadata["valid"] == false)
            #expect(try await explain("production").metadata["valid"] == true)
            for text in [
                foreign.secret, foreignCurrent.secret, "'\(foreignCurrent.secret)'",
                foreignCurrent.secret.replacing("_", with: "_ "),
            ] {
                #expect(try await explain(text).status == 403)
            }
            #expect(try await explain(foreign.id).metadata["valid"] == false)
        }
    }

    @Test("an explanation does not search through more than 1,000 namesakes, and an ID still works")
    func manyNamesakes() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let backend = try await RoleKit(served: served).holder(of: KeyKit.backend)
            let own = try await kit.create(["name": "common"], by: backend)
            // An imported key is named after its subject.
            let entries = (0..<1_000).map { KeyKit.entry("key-\($0)", subject: "common") }
            _ = try await served.operate("POST", "/1.0/tokens/import", ["keys": .array(entries)])
            for (text, status) in [("common", 409), (own.id, 200)] {
                let body: JSON = ["token": .string(text), "accept_id": true]
                #expect(try await kit.send("POST", "/1.0/tokens/explain", body, by: backend).status == status)
            }
        }
    }

    @Test("it reads the history of its own subjects, and nothing of other teams")
    func history() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let roles = RoleKit(served: served)
            let backend = try await roles.holder(of: KeyKit.backend)
            let issuer = try await roles.holder(of: KeyKit.backend, ["name": "issuer", "allow": ["tokens"]])
            let own = try await kit.create(by: backend)
            let ofIssuer = try await kit.create(by: issuer)
            _ = try await served.operate("PATCH", own.path, ["disabled": true, "reason": "ticket 7"])
            _ = try await kit.create(["subject": "billing/1"])
            let entries = [KeyKit.entry("first", subject: "customer/42"), KeyKit.entry("second", subject: "billing/2")]
            _ = try await served.operate("POST", "/1.0/tokens/import", ["keys": .array(entries)])
            let foreignID = try #require(try await kit.listed("subject=billing/2").first)

            for query in ["subject=customer/42", "limit=100", "before="] {
                let page = try await kit.send("GET", "/1.0/audit?\(query)", by: backend)
                let kinds = page.metadata["entries"]?.arrayValue?.compactMap { $0["kind"]?.stringValue }
                #expect(
                    kinds?.sorted() == ["edit_api_keys", "import_api_keys", "record_token", "record_token"], "\(page)")
                #expect(
                    page.text.contains("ticket 7") && !page.text.contains("billing") && !page.text.contains(foreignID))
            }
            let ofTokensOnly = try await kit.send("GET", "/1.0/audit?subject=customer/42", by: issuer)
            #expect(
                ofTokensOnly.metadata["entries"]?.arrayValue?.map { $0["summary"]?["token_id"] } == [
                    .string(ofIssuer.id)
                ])
            for target in [
                "/1.0/audit?subject=billing/1", "/1.0/audit?raw=1", "/1.0/audit?about=billing", "/1.0/audit/head",
            ] {
                #expect(try await kit.send("GET", target, by: backend).status == 403, "\(target)")
            }
        }
    }

    @Test("it ends the overlap of a rotation, and keeps the new secret")
    func endingOverlap() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let backend = try await RoleKit(served: served).holder(of: KeyKit.backend)
            let first = try await kit.create(by: backend)
            let second = try await kit.rotate(first, overlap: 3_600, by: backend)
            #expect(try await kit.works(first.secret))
            let edited = try await kit.send("PATCH", first.path, ["end_overlap": true], by: backend).metadata
            #expect(edited["effective_everywhere"] == true && edited["previous_secrets"] == nil)
            #expect(try await kit.works(first.secret) == false)
            #expect(try await kit.works(second.secret))
        }
    }

    @Test("an administrator is told about exactly the edits that the role can reverse")
    func notice() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let backend = try await RoleKit(served: served).holder(of: KeyKit.backend)
            let edits: [(body: JSON, isReversible: Bool)] = [
                (["expires_in": 60], true), (["scopes": []], true), (["metadata": ["plan": "free"]], true),
                (["disabled": true], false), (["name": "other"], false), (["expires_in": 60, "role": ""], false),
                (["scopes": ["orders:read", "orders:write"]], false),
            ]
            for (body, isReversible) in edits {
                let response = try await kit.send("PATCH", try await kit.create(by: backend).path, body)
                #expect(
                    response.status == 200 && (response.fields["credence-notice"] != nil) == isReversible,
                    "\(body.encodedString)")
            }
            let key = try await kit.create(by: backend)
            #expect(
                try await kit.send("PATCH", key.path, ["expires_in": 60], by: backend).fields["credence-notice"] == nil)
            // The advice of the notice works.
            _ = try await served.operate("PATCH", key.path, ["role": ""])
            #expect(try await kit.send("PATCH", key.path, ["expires_in": 3_600], by: backend).status == 404)
        }
    }
}
