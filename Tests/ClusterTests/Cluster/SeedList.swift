import FoundationEssentials
import TestTraits
import Testing

/// The seeds of a test that runs real clusters, and how many of them run concurrently.
struct SeedList {
    private let variable: String
    private let seeds: [UInt64]
    private let width: Int

    /// `PREFIX_SEEDS` lists seeds and ranges, such as `7,21-40`. `PREFIX_WIDTH` replaces `width`.
    init(prefix: String, ci: [UInt64], long: ClosedRange<UInt64>, width: Int) {
        let environment = ProcessInfo.processInfo.environment
        variable = prefix + "_SEEDS"
        self.width = environment[prefix + "_WIDTH"].flatMap { Int($0) } ?? width
        seeds = environment[variable].map(Self.parse) ?? (SuiteSize.current == .long ? Array(long) : ci)
    }

    private static func parse(_ list: String) -> [UInt64] {
        list.split(separator: ",").flatMap { range -> [UInt64] in
            let bounds = range.split(separator: "-").compactMap { UInt64($0) }
            guard let first = bounds.min(), let last = bounds.max() else { return [] }
            return Array(first...last)
        }
    }

    /// The time limit of a test applies to each batch.
    var batches: [[UInt64]] {
        stride(from: 0, to: max(seeds.count, 1), by: 34).map { Array(seeds[$0...].prefix(34)) }
    }

    func run(_ batch: [UInt64], _ check: @escaping @Sendable (UInt64) async -> Void) async throws {
        try #require(!batch.isEmpty, "\(variable) names no seed")
        await withTaskGroup(of: Void.self) { group in
            for (index, seed) in batch.enumerated() {
                if index >= width { await group.next() }
                _ = group.addTaskUnlessCancelled { await check(seed) }
            }
        }
    }
}
