/// How many changes the next batch of a stream waits for (docs/consensus.md §9).
///
/// Callers that ask again as soon as they are answered are at three places: on their way back, in the next batch, or on the disks.
/// A batch with less than its share of them costs syncs and messages, and makes the rest wait for those.
struct BatchFilling {
    /// For callers that do not come back. Those that do take several milliseconds where processors are short.
    static let waitMax: Duration = .milliseconds(8)
    /// Those that have gone are forgotten after twice so many batches.
    static let periodBatches = 8
    private static let sharePercent = 40

    /// The most changes that were under way at once, in this period and in the one before.
    private var peaks = (current: 0, former: 0)
    private var batchCount = 0
    private var isWaiting = false

    var countWanted: Int { max(peaks.current, peaks.former) * Self.sharePercent / 100 }

    mutating func note(underWay count: Int) { peaks.current = max(peaks.current, count) }

    /// True once for each batch, so that nobody who joins it makes it wait longer.
    mutating func beginWaiting() -> Bool { !exchange(&isWaiting, with: true) }

    mutating func batchLeft() {
        isWaiting = false
        batchCount = (batchCount + 1) % Self.periodBatches
        if batchCount == 0 { peaks = (0, peaks.current) }
    }
}
