import TestTraits
import Testing

extension ClusterTests {
    @Suite("Forming a cluster with mistakes")
    struct FormationTests {
        /// The seeds for CI have a broken link, a voter behind NAT, two clones, and lost data with a missing token.
        private static let seeds = SeedList(prefix: "CREDENCE_FORMATION", ci: [2, 3, 9, 15], long: 1...100, width: 8)

        @Test(
            "the doctor's verdict is true, and a member that has not joined says so", .ci, .serialized,
            .enabled("needs root, iproute2, nftables: see cluster/test") { await MachineNetwork.supportsFirewalls },
            arguments: seeds.batches)
        func formation(batch: [UInt64]) async throws {
            try await Self.seeds.run(batch, Self.check)
        }

        private static func check(seed: UInt64) async {
            let plan = FormationPlan(seed: seed)
            let title = "seed \(seed), \(plan)"
            do {
                let judgment = try await FormationJudge.judge(plan)
                let summary = "\(title): \(judgment.notes.joined(separator: "; "))"
                guard !judgment.violations.isEmpty else { return print("passed: \(summary)") }
                let lines = [summary] + judgment.violations.map(\.description) + [judgment.logs]
                Issue.record("\(lines.joined(separator: "\n"))")
            } catch {
                Issue.record("\(title): the judge could not finish: \(error)")
            }
        }
    }
}
