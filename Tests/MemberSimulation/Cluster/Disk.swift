import MemberCore
import Raft
import TrustStore

/// The durable contents of a data directory.
struct Disk {
    var hardState = HardState()
    var base = LogBase(position: .zero, configuration: .empty)
    /// The log after `base`.
    var entries: [Entry] = []
    var state = StoredState()
    var lineage = LineageRecord()
    /// What the member knew when it saved `lineage`.
    var evidence = Evidence()

    var lastIndex: LogIndex { entries.last?.index ?? base.position.index }

    var restored: RestoredState {
        var restored = RestoredState()
        restored.hardState = hardState
        restored.base = base.position
        restored.baseConfiguration = base.configuration
        restored.entries = entries
        restored.applied = state.applied.index
        return restored
    }

    /// - Parameter snapshot: The state that the operation installs, if it installs one.
    mutating func perform(_ operation: StorageOperation, snapshot: StoredState?) {
        if let descriptor = operation.install, let snapshot {
            base = LogBase(position: descriptor.position, configuration: descriptor.configuration)
            entries = []
            state = snapshot
        }
        if let first = operation.truncateFrom { entries.removeAll { $0.index >= first } }
        entries += operation.entries
        hardState = operation.hardState ?? hardState
        if let newBase = operation.base {
            base = newBase
            entries.removeAll { $0.index <= newBase.position.index }
        }
    }
}

/// The rows of `state.db` or of a snapshot. A member loads them with the production loader.
struct StoredState {
    private struct Key: Hashable, Comparable {
        let collection: String
        let key: String

        static func < (left: Key, right: Key) -> Bool { (left.collection, left.key) < (right.collection, right.key) }
    }

    private var rows: [Key: [UInt8]] = [:]
    private(set) var applied = AppliedPosition(position: .zero, digest: SimulatedDigests.initial, configuration: .empty)

    mutating func record(_ changes: [StateChange], through position: AppliedPosition) {
        for change in changes { rows[Key(collection: change.collection.rawValue, key: change.key)] = change.value }
        applied = position
    }

    func load() throws(StateLoadError) -> TrustState {
        var loader = TrustStateLoader()
        for (key, value) in rows.sorted(by: { $0.key < $1.key }) {
            try loader.add(collection: key.collection, key: key.key, value: value)
        }
        return try loader.finish()
    }
}
