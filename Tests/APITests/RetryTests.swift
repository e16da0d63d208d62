import Cluster
import JOSE
import Testing
import TrustStore

/// Each test changes something between two attempts of a request. The second attempt must leave that alone.
@Suite("Retrying a request with the same Idempotency-Key", .timeLimit(.minutes(10)))
struct RetryTests {
    private static let fields = ["Idempotency-Key: job-1"]

    /// A subject cannot get a new key in the second in which it was revoked.
    private func laterKey(_ kit: KeyKit, by token: String? = nil) async throws -> KeyKit.Key {
        while true {
            let response = try await kit.send("POST", "/1.0/tokens", .object(KeyKit.usual), by: token)
            if let secret = response.metadata["token"]?.stringValue, try await kit.works(secret) {
                return KeyKit.Key(secret: secret, id: response.metadata["id"]?.stringValue ?? "")
            }
            try await kit.served.betweenQuestions()
        }
    }

    @Test(
        "a revocation leaves a later key alone, and returns the same IDs for an undo",
        arguments: [
            ("/1.0/revoke", ["text": "customer/42", "kind": "owner"]),
            ("/1.0/revoke", ["text": "customer/42", "with_descendants": true]),
            ("/1.0/revoke", ["text": "production"]),
            ("/1.0/access/revoke", ["of": "customer/42"]),
            ("/1.0/access/revoke", ["of": "customer/42", "with_descendants": true]),
            ("/1.0/revocations", ["token_ids": ["production"]]),
            ("/1.0/revocations", ["token_id": "production"]),
        ] as [(String, JSON)])
    func revocation(path: String, body: JSON) async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let old = try await kit.create()
            let first = try await kit.send("POST", path, body, fields: Self.fields)
            let later = try await laterKey(kit)
            let retry = try await kit.send("POST", path, body, fields: Self.fields)
            #expect(retry.status == first.status, "\(retry)")
            for name in ["outcome", "complete", "undo_ids", "descendant_undo_ids", "count"] {
                #expect(retry.metadata[name] == first.metadata[name], "\(name)")
            }
            #expect(try await kit.works(later.secret))
            #expect(try await !kit.works(old.secret))

            _ = try await kit.send("POST", path, body, fields: ["Idempotency-Key: job-2"])
            #expect(try await !kit.works(later.secret))
        }
    }

    @Test(
        "an invalid key is rejected before anything is changed",
        arguments: [
            ["Idempotency-Key: "], ["Idempotency-Key: a", "Idempotency-Key: b"], ["Idempotency-Key: müller"],
        ])
    func invalidKey(fields: [String]) async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let key = try await kit.create()
            let requests: [(String, JSON)] = [
                ("/1.0/subjects/resume", ["subject": "customer/42"]),
                ("/1.0/tokens/import", ["keys": [KeyKit.entry("an-imported-key-of-some-length", subject: "old")]]),
                ("/1.0/revoke", ["text": "customer/42", "kind": "owner"]),
                ("/1.0/access/revoke", ["of": "customer/42", "with_descendants": true]),
                ("/1.0/revocations", ["token_ids": ["production"]]),
            ]
            for (path, body) in requests {
                let response = try await kit.send("POST", path, body, fields: fields)
                #expect(response.status == 400 && response.error.contains("Idempotency-Key"), "\(path): \(response)")
            }
            #expect(try await kit.works(key.secret))
        }
    }

    @Test("a role's offboarding is retried safely")
    func offboarding() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let backend = try await RoleKit(served: served).holder(of: KeyKit.backend)
            _ = try await kit.create(by: backend)
            let body: JSON = ["text": "customer/42", "kind": "owner"]
            let first = try await kit.send("POST", "/1.0/revoke", body, by: backend, fields: Self.fields)
            let later = try await laterKey(kit, by: backend)
            let retry = try await kit.send("POST", "/1.0/revoke", body, by: backend, fields: Self.fields)
            #expect(retry.metadata["outcome"] == "revoked" && retry.metadata["effective_everywhere"] == true)
            #expect(retry.metadata["still_works"]?.arrayValue?.map { $0["id"] } == [.string(later.id)])
            #expect(try await kit.works(later.secret))

            // After an undo, a success would be false.
            let undoID = try #require(first.metadata["undo_ids"]?.arrayValue?.first?.stringValue)
            _ = try await served.operate("DELETE", "/1.0/revocations/\(undoID)")
            let afterUndo = try await kit.send("POST", "/1.0/revoke", body, by: backend, fields: Self.fields)
            #expect(afterUndo.status == 409 && afterUndo.error.contains("undone"), "\(afterUndo)")
        }
    }

    @Test("an incomplete revocation is continued")
    func incomplete() async throws {
        try await ServedMember.with { served async throws in
            let owner = try await served.mint("owner", ["admin"])
            for number in 0...500 {
                let body: JSON = ["name": .string("c\(number)"), "scopes": ["a"], "audiences": ["api.example"]]
                try #require(try await served.send("POST", "/1.0/clients", body, token: owner).status == 201)
            }
            let body: JSON = ["text": "owner", "with_descendants": true]
            for outcome in ["incomplete", "revoked"] as [JSON] {
                let response = try await KeyKit(served: served).send("POST", "/1.0/revoke", body, fields: Self.fields)
                #expect(response.metadata["outcome"] == outcome)
            }
            #expect(try await served.operate("GET", "/1.0/clients") == [])
        }
    }

    @Test("a resumption that had nothing to do does not lift a later suspension")
    func resumption() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let key = try await kit.create()
            let body: JSON = ["subject": "customer/42"]
            #expect(try await kit.send("POST", "/1.0/subjects/resume", body, fields: Self.fields).status == 200)
            _ = try await served.operate("POST", "/1.0/subjects/suspend", body)
            let retry = try await kit.send("POST", "/1.0/subjects/resume", body, fields: Self.fields)
            #expect(retry.status == 409 && retry.error.contains("new Idempotency-Key"), "\(retry)")
            #expect(try await !kit.works(key.secret))
        }
    }

    @Test("an import does not revert a later edit")
    func update() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let body: JSON = ["keys": [KeyKit.entry("an-imported-key-of-some-length", subject: "old")], "update": true]
            _ = try await kit.send("POST", "/1.0/tokens/import", body, fields: Self.fields)
            let path = "/1.0/tokens/" + (try #require(try await kit.listed("subject=old").first))
            _ = try await served.operate("PATCH", path, ["audience": "other.example"])
            let retry = try await kit.send("POST", "/1.0/tokens/import", body, fields: Self.fields)
            #expect(retry.metadata["imported"] == 1 && retry.metadata["updated"] == 0)
            #expect(try await served.operate("GET", path)["audience"] == ["other.example"])
        }
    }

    @Test("a deletion with another key still gets 404")
    func deletion() async throws {
        try await ServedMember.with { served async throws in
            let sample = try #require(try await SampleRequests(served: served).sample(of: "deleteClient"))
            for (key, status) in [("a", 200), ("a", 200), ("b", 404)] {
                let response = try await KeyKit(served: served).send(
                    "DELETE", sample.target, fields: ["Idempotency-Key: \(key)"])
                #expect(response.status == status)
            }
        }
    }
}
