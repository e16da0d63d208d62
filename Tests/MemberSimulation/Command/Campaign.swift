import Synchronization

/// Runs a range of seeds on several threads.
struct Campaign: Sendable {
    struct Result: Sendable {
        /// The outcomes with a violation, in the order of their seeds.
        var failures: [RandomRun.Outcome] = []
        var seedCount = 0
        var eventCount = 0
        var coverage = Coverage()
        /// Combines the traces of all seeds, independently of the order in which they ran.
        var trace: UInt64 = 0
    }

    /// One seed in this many runs twice, to check that its trace is the same.
    private static let replayInterval: UInt64 = 16

    let firstSeed: UInt64
    let seedCount: Int
    /// The campaign continues beyond `seedCount` until it has run for this long.
    var minimumDuration = Duration.zero
    let threads: Int
    let failuresMax: Int
    var runSeed: @Sendable (UInt64) -> RandomRun.Outcome = { RandomRun.outcome(ofSeed: $0) }

    func run() async -> Result {
        let progress = Progress()
        await withDiscardingTaskGroup { group in
            for _ in 0..<threads { group.addTask { runSeeds(progress) } }
        }
        var result = progress.state.withLock { $0.result }
        result.failures.sort { $0.seed < $1.seed }
        return result
    }

    private final class Progress: Sendable {
        let start = ContinuousClock.now
        let state = Mutex((started: 0, result: Result()))
    }

    private func runSeeds(_ progress: Progress) {
        while let seed = takeSeed(progress) {
            var outcome = runSeed(seed)
            if outcome.violation == nil, seed % Self.replayInterval == 0,
                runSeed(seed).trace != outcome.trace
            {
                outcome.violation = Violation(
                    invariant: .deterministic, time: 0, detail: "two runs of the seed have different traces")
            }
            progress.state.withLock { state in
                if outcome.violation != nil { state.result.failures.append(outcome) }
                state.result.seedCount += 1
                state.result.eventCount += outcome.eventCount
                state.result.coverage.add(outcome.coverage)
                state.result.trace &+= outcome.trace
            }
        }
    }

    private func takeSeed(_ progress: Progress) -> UInt64? {
        progress.state.withLock { state in
            guard state.result.failures.count < failuresMax,
                state.started < seedCount || ContinuousClock.now - progress.start < minimumDuration
            else { return nil }
            state.started += 1
            return firstSeed + UInt64(state.started - 1)
        }
    }
}
