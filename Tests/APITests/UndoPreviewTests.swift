import JOSE
import Testing

@Suite("What an undo brings back", .timeLimit(.minutes(10)))
struct UndoPreviewTests {
    private func preview(of id: JSON?, _ served: ServedMember) async throws -> JSON {
        try await served.operate("POST", "/1.0/rehearsals", ["steps": [], "undo": id ?? .null])["restores"] ?? .null
    }

    @Test(
        "the descendants have their own ID, and the owner's undo lists a token that can issue others",
        arguments: [("/1.0/revoke", "text"), ("/1.0/access/revoke", "of")])
    func leakedToken(path: String, field: String) async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            _ = try await served.operate("POST", "/1.0/roles", .object(KeyKit.backend))
            _ = try await served.operate("POST", "/1.0/roles", ["name": "auditor", "allow": ["audit"]])
            let leaked = try await served.mint("team", ["role:backend"], ["name": "deploy"])
            _ = try await served.mint("team", ["role:auditor"], ["name": "reports"])
            let key = try await kit.create(by: leaked)

            var body: JSONObject = ["with_descendants": true]
            body[field] = "team"
            let result = try await served.operate("POST", path, .object(body))
            let descendants = try #require(result["descendant_undo_ids"]?.arrayValue)
            let own = try #require(result["undo_ids"]?.arrayValue).filter { !descendants.contains($0) }
            try #require(descendants.count == 1 && own.count == 1)
            let gain = try await preview(of: own[0], served)
            #expect(gain["tokens"] == 2 && gain["issuing_count"] == 1)
            #expect(gain["issuing"]?.arrayValue?.map { $0["summary"] } == [#"Token "deploy" of team"#])

            _ = try await served.operate("DELETE", "/1.0/revocations/\(descendants[0].stringValue ?? "")")
            #expect(try await kit.works(key.secret))
            #expect(try await !kit.works(leaked))
        }
    }

    @Test("an undo does not advise undoing the revocation that narrowed it")
    func narrowed() async throws {
        try await ServedMember.with { served async throws in
            _ = try await served.mint("team", ["admin"])
            var body: JSONObject = ["text": "team", "kind": "owner", "with_descendants": true]
            let first = try await served.operate("POST", "/1.0/revoke", .object(body))
            body["since"] = 1_577_836_800
            _ = try await served.operate("POST", "/1.0/revoke", .object(body))
            let id = try #require(first["descendant_undo_ids"]?.arrayValue?.first?.stringValue)
            let undone = try await served.operate("DELETE", "/1.0/revocations/\(id)")
            #expect(undone["warnings"] == ["The credentials that it issued since 2020-01-01T00:00:00Z stay revoked."])
        }
    }

    @Test("a trusted CA is listed")
    func authority() async throws {
        try await ServedMember.with { served async throws in
            let sample = try #require(try await SampleRequests(served: served).sample(of: "deleteAuthority"))
            let fingerprint = JSON.string(String(sample.target.suffix(64)))
            let revocation = try await served.operate("POST", "/1.0/revocations", ["certificate": fingerprint])
            #expect(
                try await preview(of: revocation["id"], served)["issuing"]?.arrayValue?.map { $0["id"] } == [
                    fingerprint
                ])
        }
    }

    @Test("beyond 100, the credentials that can issue others are only counted")
    func limit() async throws {
        try await ServedMember.with { served async throws in
            _ = try await served.operate("POST", "/1.0/roles", .object(RoleKit.plant))
            for number in 0...100 { _ = try await served.mint("team", ["role:plant"], ["name": .string("t\(number)")]) }
            let revocation = try await served.operate("POST", "/1.0/revocations", ["subject": "team"])
            let gain = try await preview(of: revocation["id"], served)
            #expect(gain["issuing_count"] == 101 && gain["issuing"]?.arrayValue?.count == 100)
        }
    }
}
