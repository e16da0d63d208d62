import EventLoop

/// Tells a stream of changes from single ones (docs/consensus.md §9).
struct BatchRhythm {
    private var lastBatchAt: MonotonicInstant?
    private var batchesInRow = 0

    func isStream(at now: MonotonicInstant) -> Bool { batchesInRow == Pacing.streamBatchesMin && followsBatch(now) }

    mutating func noteBatch(at now: MonotonicInstant) {
        batchesInRow = followsBatch(now) ? min(batchesInRow + 1, Pacing.streamBatchesMin) : 1
        lastBatchAt = now
    }

    private func followsBatch(_ now: MonotonicInstant) -> Bool {
        lastBatchAt.map { now - $0 < Pacing.gatheringTime } ?? false
    }
}
