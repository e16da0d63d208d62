import FoundationEssentials
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Forming a cluster with mistakes")
    struct FormationTests {
        private static let environment = ProcessInfo.processInfo.environment
        private static let concurrentSeeds = environment["CREDENCE_FORMATION_WIDTH"].flatMap { Int($0) } ?? 8
        /// A broken link, a voter behind NAT, two clones, and lost data together with a missing token.
        private static let ciSeeds: [UInt64] = [2, 3, 9, 15]

        /// `CREDENCE_FORMATION_SEEDS` lists seeds and ranges, such as `7,21-40`.
        private static var seeds: [UInt64] {
            guard let list = environment["CREDENCE_FORMATION_SEEDS"] else {
                return SuiteSize.current == .long ? Array(1...100) : ciSeeds
            }
            return list.split(separator: ",").flatMap { range -> [UInt64] in
                let bounds = range.split(separator: "-").compactMap { UInt64($0) }
                guard let first = bounds.min(), let last = bounds.max() else { return [] }
                return Array(first...last)
            }
        }

        /// The time limit of a test applies to each batch.
        private static var batches: [[UInt64]] {
            let seeds = seeds
            return stride(from: 0, to: max(seeds.count, 1), by: 34).map { Array(seeds[$0...].prefix(34)) }
        }

        @Test(
            "the doctor's verdict is true, and a member that has not joined says so", .ci, .serialized,
            .enabled("needs root, iproute2, nftables: see cluster/test") { await MachineNetwork.supportsFirewalls },
            arguments: batches)
        func formation(seeds: [UInt64]) async throws {
            try #require(!seeds.isEmpty, "CREDENCE_FORMATION_SEEDS names no seed")
            await withTaskGroup(of: Void.self) { group in
                for (index, seed) in seeds.enumerated() {
                    if index >= Self.concurrentSeeds { await group.next() }
                    _ = group.addTaskUnlessCancelled { await Self.check(seed: seed) }
                }
            }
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
