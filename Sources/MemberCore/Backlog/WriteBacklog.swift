import Instants
import Raft
import TrustStore

/// Lets a verifier follow the log without waiting for its disk (docs/consensus.md §2, "Verifiers").
///
/// Raft is told that a write is complete as soon as it is queued, so it acknowledges and applies the entries. Once the
/// backlog of such writes is full, Raft waits for the disk as it does on a voter.
struct WriteBacklog {
    /// A storage operation that the disk has not completed.
    private struct Write {
        let id: UInt64
        /// An operation without entries counts as one.
        let entryCount: Int
        let byteCount: Int
        /// The new state is read from the installed file, so this write is never reported early.
        let installsSnapshot: Bool
        let queuedAt: MonotonicInstant
    }

    static let entriesMax: Int = 65_536
    static let bytesMax: Int = 32 << 20

    /// The writes that Raft takes for complete, oldest first.
    private var reported: [Write] = []
    /// The later writes, for which Raft still waits. The leader's flow control limits them.
    private var awaited: [Write] = []
    /// The totals of `reported`.
    private var entryCount: Int = 0
    private var byteCount: Int = 0

    var isEmpty: Bool { reported.isEmpty }

    mutating func add(_ operation: StorageOperation, _ context: MemberContext) {
        guard context.setup.isVerifier else { return }
        awaited.append(
            Write(
                id: operation.id, entryCount: max(1, operation.entries.count),
                byteCount: operation.entries.reduce(0) { $0 + $1.payload.count },
                installsSnapshot: operation.install != nil, queuedAt: context.now))
    }

    /// Call this when the disk has completed the operations up to this one.
    mutating func completed(upTo id: UInt64) {
        let count: Int = reported.prefix { $0.id <= id }.count
        for write in reported.prefix(count) {
            entryCount -= write.entryCount
            byteCount -= write.byteCount
        }
        reported.removeFirst(count)
        awaited.removeAll { $0.id <= id }
    }

    /// Returns the last operation that may now be reported to Raft as complete, if there is a new one.
    mutating func takeReportable(_ context: MemberContext) -> UInt64? {
        guard !awaited.isEmpty else { return nil }
        var last: UInt64?
        while let write = awaited.first, !write.installsSnapshot, hasRoom(for: write) {
            entryCount += write.entryCount
            byteCount += write.byteCount
            reported.append(awaited.removeFirst())
            last = write.id
        }
        return last
    }

    /// Returns how long the oldest write has been pending that Raft takes for complete.
    func age(now: MonotonicInstant) -> Duration { reported.first.map { now - $0.queuedAt } ?? .zero }

    private func hasRoom(for write: Write) -> Bool {
        entryCount + write.entryCount <= Self.entriesMax && byteCount + write.byteCount <= Self.bytesMax
    }
}
