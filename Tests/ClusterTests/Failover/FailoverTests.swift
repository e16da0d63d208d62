import TestTraits
import Testing

extension ClusterTests {
    @Suite("Using a remote while members fail")
    struct FailoverTests {
        /// Together, these seeds have every fault.
        private static let seeds = SeedList(prefix: "CREDENCE_FAILOVER", ci: [1, 2, 3, 6], long: 1...200, width: 6)

        @Test(
            "every command succeeds, and no change is applied twice", .ci, .serialized,
            .enabled("needs root, iproute2, nftables: see cluster/test") { await MachineNetwork.supportsFirewalls },
            arguments: seeds.batches)
        func failover(batch: [UInt64]) async throws {
            try await Self.seeds.run(batch, Self.check)
        }

        private static let mixUpSeeds = SeedList(prefix: "CREDENCE_FAILOVER", ci: Array(1...6), long: 1...200, width: 3)

        @Test(
            "no change reaches another cluster while addresses and certificates move", .ci, .serialized,
            .enabled("needs root, iproute2, nftables: see cluster/test") { await MachineNetwork.supportsFirewalls },
            arguments: mixUpSeeds.batches)
        func mixUp(batch: [UInt64]) async throws {
            try await Self.mixUpSeeds.run(batch) { seed in
                let plan = MixUpPlan(seed: seed)
                do {
                    let violations = try await MixUpJudge.violations(of: plan)
                    guard !violations.isEmpty else { return print("passed: seed \(seed)") }
                    Issue.record("seed \(seed), \(plan):\n\(violations.joined(separator: "\n"))")
                } catch {
                    Issue.record("seed \(seed): \(error)")
                }
            }
        }

        private static func check(seed: UInt64) async {
            let plan = FailoverPlan(seed: seed)
            let title = "seed \(seed), \(plan)"
            do {
                let (violations, durations) = try await FailoverJudge.judge(plan)
                guard violations.isEmpty else {
                    Issue.record("\(([title] + violations).joined(separator: "\n"))")
                    return
                }
                print("passed: \(title): \(durations.joined(separator: "; "))")
            } catch {
                Issue.record("\(title): the judge could not finish: \(error)")
            }
        }
    }
}
