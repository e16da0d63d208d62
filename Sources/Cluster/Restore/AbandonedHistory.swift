import EventLoop
import Raft
import Storage
import TrustStore

/// Entries in the files of a restore that it does not replay, because they belong to another history or follow a gap.
package struct AbandonedHistory: Sendable {
    /// A backup, and the exported entries that follow it.
    package struct Source: Sendable {
        let backupPath: String
        let entries: LaterEntries

        package init(backupPath: String, entries: LaterEntries) {
            self.backupPath = backupPath
            self.entries = entries
        }
    }

    /// The file with the last entry.
    let path: String
    /// The last entry that the restore has seen elsewhere.
    let commonIndex: LogIndex
    let rebuilds: RebuildHistory
    /// The oldest comes first. There are two if exports are missing between the common entry and the history's backup.
    let sources: [Source]
    /// False for entries that a later leader of the same history has replaced.
    let isCommitted: Bool

    package init(path: String, commonIndex: UInt64, rebuilds: RebuildHistory, sources: [Source], isCommitted: Bool) {
        self.path = path
        self.commonIndex = LogIndex(commonIndex)
        self.rebuilds = rebuilds
        self.sources = sources
        self.isCommitted = isCommitted
    }

    /// - Parameters:
    ///   - droppedThrough: The last entry whose revocations must not be applied.
    ///   - scratch: A path for a temporary copy of a backup's state.
    func branch(droppedThrough: LogIndex, restored: Replay, scratch: String) throws -> Branch? {
        var branch: Branch?
        for source in sources {
            let replay: Replay = try Self.load(source.backupPath, scratch: scratch)
            if branch == nil {
                branch = Branch(
                    from: replay, commonIndex: commonIndex, droppedThrough: droppedThrough, restored: restored)
            } else {
                branch?.skip(to: replay)
            }
            try branch?.follow(source.entries.entries, after: replay)
        }
        return branch
    }

    private static func load(_ path: String, scratch: String) throws -> Replay {
        defer { Backup.removeScratch(scratch) }
        let (store, state) = try BackupFile.openState(scratch, BackupFile.extractState(path, to: scratch), file: path)
        defer { try? store.close() }
        return Replay(state, at: store.applied)
    }
}
