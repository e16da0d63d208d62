import JOSE
import Testing

@Suite("The wait option of a revocation")
struct RevocationWaitTests {
    private func awaitedCount(_ query: String, _ body: JSON, _ served: ServedMember) async throws -> Int? {
        try await served.operate("POST", "/1.0/revocations" + query, body)["members"]?.arrayValue?.count
    }

    @Test("wait=everywhere applies if either the query or the body has it")
    func everywhere() async throws {
        let requests: [(query: String, body: JSON)] = [
            ("?wait=everywhere", ["token_id": "a"]),
            ("?wait=everywhere", ["token_ids": ["b", "c"]]),
            ("?wait=everywhere", ["subject": "dora", "wait": "committed"]),
            ("?wait=committed&wait=everywhere", ["token_id": "e"]),
            ("?wait=committed", ["token_id": "f", "wait": "everywhere"]),
        ]
        try await ServedMember.with { served async throws in
            for (query, body) in requests {
                #expect(try await awaitedCount(query, body, served) == 1, "\(query) \(body)")
            }
        }
    }

    @Test("other wait values in the query are ignored, as in earlier releases, and the revocation succeeds")
    func others() async throws {
        try await ServedMember.with { served async throws in
            for (number, query) in ["", "?wait", "?wait=committed", "?wait=30", "?wait=1&wait=2"].enumerated() {
                #expect(try await awaitedCount(query, ["token_id": .string("id\(number)")], served) == nil)
            }
            #expect(try await served.operate("GET", "/1.0/revocations").arrayValue?.count == 5)
        }
    }
}
