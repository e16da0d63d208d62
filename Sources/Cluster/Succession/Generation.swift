import HashTreeCollections
import Raft
import TrustStore

/// Orders the clusters that restores and recoveries have created from one original. The later one succeeds the earlier one.
package struct Generation: Comparable, Hashable, Sendable {
    /// The time of the rebuild in Unix seconds.
    let rebuiltAt: Int64
    /// The index of the rebuild in the log.
    let index: Int64

    /// The last entry that the rebuilt cluster has in common with its predecessor. The entry that sets the voters lies
    /// between it and the rebuild.
    var lastKeptIndex: LogIndex { LogIndex(UInt64(max(0, index - 2))) }

    package static func < (left: Generation, right: Generation) -> Bool {
        (left.rebuiltAt, left.index) < (right.rebuiltAt, right.index)
    }

    /// The latest rebuild that the state records, or nil if it records none.
    ///
    /// Both values are maximums, so that a rebuild follows those in its own log even if the log's time was set back.
    static func recorded(in state: TrustState) -> Generation? {
        let rebuilds: [Generation] = RebuildHistory(of: state).rebuilds
        guard let time = rebuilds.map(\.rebuiltAt).max(), let index = rebuilds.map(\.index).max() else { return nil }
        return Generation(rebuiltAt: time, index: index)
    }

    /// The latest generation that the state may belong to.
    ///
    /// The records of a rebuild are deleted when they expire or when their table is full. A cluster that has deleted them
    /// must not mistake its predecessor for its successor.
    static func latestPossible(of state: TrustState) -> Generation {
        let forgotten = Generation(rebuiltAt: forgottenThrough(in: state), index: 0)
        guard let recorded = recorded(in: state) else { return forgotten }
        return max(recorded, forgotten)
    }

    /// The latest time, in Unix seconds, of a rebuild whose records may have been deleted.
    private static func forgottenThrough(in state: TrustState) -> Int64 {
        let expiredThrough: Int64 = state.appliedAtMilliseconds / 1_000 - recordSeconds
        let mayHaveOverflowed = state.removedMembers.count >= StateLimits.removedMembersMax - 1
        guard mayHaveOverflowed, let oldestRemoval = state.removedMembers.values.map(\.removedAt).min() else {
            return expiredThrough
        }
        return max(expiredThrough, oldestRemoval)
    }

    /// How long `RebuildCluster` keeps its records.
    private static let recordSeconds: Int64 = 366 * 86_400
}

extension Generation {
    /// The rebuild that left this member behind.
    init(of previous: RemovedMemberRecord) {
        self.init(rebuiltAt: previous.removedAt, index: Int64(clamping: previous.index.rawValue))
    }
}
