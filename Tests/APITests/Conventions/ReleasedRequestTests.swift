import FoundationEssentials
import JOSE
import Testing

/// Serializers send null for every unset field, and the OpenAPI document allows that.
@Suite("Requests that the OpenAPI document of the previous release allows", .timeLimit(.minutes(30)))
struct ReleasedRequestTests {
    /// A single member rejects these requests, because they need a peer, a provider or a client's own certificate.
    private static let rejectedBodies: [String: JSON] = [
        "transferLeadership": [:], "bootstrapCluster": ["proof": "AAAA"],
        "findSuccessor": [
            "member_id": .string(String(repeating: "1", count: 32)), "server_name": "other", "certificate": "AAAA",
            "proof": "AAAA", "address": "127.0.0.1:1", "rebuilt_at": 0, "rebuilt_index": 0, "superseded": false,
        ],
        "renewCertificate": ["certificate_request": "AAAA"],
        "startProviderSignIn": ["provider": "unknown", "redirect": "https://test/ui/"], "completeProviderSignIn": [:],
    ]

    private static func fixture(_ path: String) throws -> JSON {
        let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../Released/\(path)")
        return try JSON(parsing: String(decoding: Data(contentsOf: file.standardized), as: UTF8.self))
    }

    @Test("null is accepted in every nullable field")
    func nulls() async throws {
        let release = try #require(try Self.fixture("releases.json").arrayValue?.last?["commit"]?.stringValue)
        let operations = PublishedOperation.operations(in: try Self.fixture("\(release)/openapi.json"))
            .filter { !$0.nullableFields.isEmpty }
        try #require(operations.count > 20)
        try await ServedMember.with { served async throws in
            let samples = SampleRequests(served: served)
            for operation in operations {
                let id = operation.id
                if let body = Self.rejectedBodies[id] {
                    let sample = SampleRequests.Sample(target: operation.path, body: body)
                    try await expectSameResponse(to: sample, of: operation, samples)
                    continue
                }
                var sample = try #require(try await samples.sample(of: id), "\(id) has no sample")
                try await expectSuccess(of: sample, of: operation, samples)
                guard operation.method == "PATCH", id != "updateAPIKey" else { continue }
                sample.body = [:]
                try await expectSameResponse(to: sample, of: operation, samples)
            }
        }
    }

    private func withNulls(_ sample: SampleRequests.Sample, of operation: PublishedOperation) -> SampleRequests.Sample {
        var body = sample.body?.objectValue ?? [:]
        for name in operation.nullableFields where body[name] == nil { body[name] = .null }
        var result = sample
        result.body = .object(body)
        return result
    }

    private func expectSuccess(
        of sample: SampleRequests.Sample, of operation: PublishedOperation, _ samples: SampleRequests
    ) async throws {
        let before = operation.method == "PATCH" ? try await samples.served.operate("GET", sample.target) : nil
        let response = try await samples.send(operation.method, withNulls(sample, of: operation))
        #expect((200...202).contains(response.status), "\(operation.method) \(operation.path): \(response)")
        guard let before else { return }
        let after = try await samples.served.operate("GET", sample.target)
        let changed = operation.nullableFields.filter { sample.body?[$0] == nil && after[$0] != before[$0] }
        // Null removes the expiry of a key.
        #expect(changed == (operation.id == "updateAPIKey" ? ["expires_at"] : []), "\(operation.path)")
    }

    private func expectSameResponse(
        to sample: SampleRequests.Sample, of operation: PublishedOperation, _ samples: SampleRequests
    ) async throws {
        let plain = try await samples.send(operation.method, sample)
        let response = try await samples.send(operation.method, withNulls(sample, of: operation))
        #expect(response.status == plain.status && response.error == plain.error, "\(operation.path): \(response)")
    }
}
