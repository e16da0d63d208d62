import TestTraits
import Testing

extension ClusterTests {
    @Suite("A model of apply in a pipeline")
    struct ApplyModelTests {
        private static let seeds = SeedList(prefix: "CREDENCE_APPLY", ci: Array(1...6), long: 1...300, width: 3)

        @Test(
            "the cluster matches the files after a success, and the drift check and the plan are true", .ci,
            .serialized, arguments: seeds.batches)
        func model(batch: [UInt64]) async throws {
            try await Self.seeds.run(batch) { seed in
                do {
                    try await withCluster(["m1"]) { cluster in
                        var model = try await ApplyModel(seed: seed, member: await cluster[0])
                        let violations = try await model.run()
                        guard !violations.isEmpty else { return print("passed: seed \(seed)") }
                        Issue.record("seed \(seed):\n\(violations.joined(separator: "\n"))")
                    }
                } catch {
                    Issue.record("seed \(seed): \(error)")
                }
            }
        }
    }
}
