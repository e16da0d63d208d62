import JOSE
import Testing

@Suite("Explaining a deleted API key", .timeLimit(.minutes(10)))
struct DeletedKeyTests {
    /// The detail of the step that fails. The reason must be that of a verification.
    private func explanation(of secret: String, _ kit: KeyKit, by token: String? = nil) async throws -> String {
        let response = try await kit.send("POST", "/1.0/tokens/explain", ["token": .string(secret)], by: token)
        #expect(try await MockTokenIssuer.verdict(secret, kit.served)["reason"] == response.metadata["reason"])
        #expect(!response.text.contains(secret))
        let step = response.metadata["steps"]?.arrayValue?.first { $0["outcome"] == "fail" }
        return try #require(step?["detail"]?.stringValue, "\(response)")
    }

    @Test("each secret of the key says who deleted it, but not to another role")
    func secrets() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let backend = try await RoleKit(served: served).holder(of: KeyKit.backend)
            let other = try await RoleKit(served: served).holder(of: RoleKit.shop)
            let first = try await kit.create(by: backend)
            let second = try await kit.rotate(first, overlap: 3_600, by: backend)
            #expect(try await kit.send("DELETE", first.path, by: backend).status == 200)
            #expect(try await explanation(of: first.secret, kit, by: backend).contains(first.id))
            for key in [first, second] {
                for caller in [nil, backend] {
                    #expect(try await explanation(of: key.secret, kit, by: caller).contains(#"by "backend-team""#))
                }
                let limited = try await explanation(of: key.secret, kit, by: other)
                #expect(limited == "this secret belonged to an API key, and was revoked")
            }
            let revocation = try await kit.send("POST", "/1.0/revoke", ["text": .string(second.secret)])
            #expect(revocation.status == 404 && revocation.error.contains("revoked already"), "\(revocation)")
        }
    }

    @Test("an imported key is recognized, also if it was the last key of the cluster")
    func imported() async throws {
        try await ServedMember.with { served async throws in
            let kit = KeyKit(served: served)
            let secrets = ["the-first-key-of-another-system", "the-second-key-of-another-system"]
            _ = try await served.operate(
                "POST", "/1.0/tokens/import", ["keys": .array(secrets.map { KeyKit.entry($0, subject: "old") })])
            #expect(try await explanation(of: "a-key-that-never-existed", kit) == "no stored API key has this secret")
            for secret in secrets {
                let id = try #require(try await MockTokenIssuer.verdict(secret, served)["token_id"]?.stringValue)
                _ = try await served.operate("DELETE", "/1.0/tokens/\(id)")
                #expect(try await explanation(of: secret, kit).contains(id))
            }
        }
    }
}
