import EventLoop

/// Tells a stream of changes from single ones (docs/consensus.md §9).
struct BatchRhythm {
    /// So many changes may take longer than the pause that ends a stream, and leave the next batch more time.
    static let largeBatchMin = 32
    static let pauseAfterLargeBatch: Duration = .milliseconds(100)

    private var nextBatchBefore: MonotonicInstant?
    private var batchesInRow = 0

    func isStream(at now: MonotonicInstant) -> Bool { batchesInRow == Pacing.streamBatchesMin && followsBatch(now) }

    mutating func noteBatch(of count: Int = 1, at now: MonotonicInstant) {
        batchesInRow = followsBatch(now) ? min(batchesInRow + 1, Pacing.streamBatchesMin) : 1
        nextBatchBefore = now + (count < Self.largeBatchMin ? Pacing.gatheringTime : Self.pauseAfterLargeBatch)
    }

    private func followsBatch(_ now: MonotonicInstant) -> Bool {
        nextBatchBefore.map { now < $0 } ?? false
    }
}
