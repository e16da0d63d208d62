import Raft
import Storage
import TrustStore

/// Applies entries to the state of a stopped member, with the state machine of a running one.
struct Replay {
    static let entriesPerTransaction = 512
    private static let bytesPerRead = 1 << 20

    private var machine: StateMachine

    init(_ state: TrustState, at point: AppliedPoint) {
        machine = StateMachine(state: state, applied: AppliedPosition(point), digests: StoredDigests())
    }

    var state: TrustState { machine.state }
    var applied: AppliedPosition { machine.applied }

    /// Changes only this value.
    @discardableResult
    mutating func apply(_ entries: [Entry]) throws(StartError) -> StateMachine.Batch {
        let batch = machine.apply(entries)
        switch batch.error {
        case nil: return batch
        case .featureLevel(let level)?: throw .binaryTooOld(needed: level, known: TrustState.featureLevel)
        case _?: throw .cannotReplay("this version cannot read entry \(applied.index.next); use the version that the cluster ran")
        }
    }

    /// The entries of the log that are not applied yet.
    func pending(in log: LogStore) throws -> [Entry] {
        var pending: [Entry] = []
        while case let next = (pending.last?.index ?? applied.index).next, next <= log.lastIndex {
            let entries = try log.entries(from: next, through: log.lastIndex, bytesMax: Self.bytesPerRead)
            guard !entries.isEmpty else {
                throw StartError.internalFailure("the Raft log is missing entry \(next): it starts after the last entry applied to the state")
            }
            pending += entries
        }
        return pending
    }

    /// Applies entries that are in the log already. The result is durable when this returns.
    mutating func apply(_ entries: [Entry], to store: StateStore) throws {
        for start in stride(from: 0, to: entries.count, by: Self.entriesPerTransaction) {
            let batch = try apply(Array(entries[start...].prefix(Self.entriesPerTransaction)))
            try store.apply(batch.changes, through: AppliedPoint(applied))
        }
        guard try store.sync() else { throw StartError.internalFailure("cannot sync the state to disk; try again") }
    }
}
