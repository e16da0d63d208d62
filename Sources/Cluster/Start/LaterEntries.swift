import Raft
import TrustStore

/// The commands that a cluster logged after a backup, as an audit export has them.
package struct LaterEntries: Sendable {
    private let backupIndex: UInt64
    private var walk: AuditWalk
    private(set) var commands: [(index: LogIndex, command: Command)] = []

    /// The index of the last entry, or of the backup if no entry follows it.
    package var lastIndex: UInt64 { walk.index }

    package init(after backup: Backup) {
        backupIndex = backup.index
        walk = AuditWalk(after: backup.index, chain: backup.chain)
    }

    /// Ignores an entry that the backup contains. Any other entry must continue the backup's hash chain, which
    /// rejects the export of another cluster and an export with a gap.
    package mutating func take(
        index: UInt64, term: UInt64, kind: UInt64, bytes: [UInt8], chain: [UInt8]
    ) throws(AuditFault) {
        guard index > backupIndex else { return }
        guard index == walk.index + 1 else {
            throw .unreadable(
                "it lacks entry \(walk.index + 1); use the export of a member that has all entries since the backup")
        }
        do throws(AuditFault) {
            try walk.take(index: index, term: term, kind: kind, bytes: bytes, chain: chain)
        } catch {
            throw .unreadable(
                "it does not continue this backup; it comes from another cluster, or from another restore")
        }
        guard kind == UInt64(EntryKind.command.rawValue) else { return }
        guard let command = try? Command(decoding: bytes) else {
            throw .unreadable("this version cannot read entry \(index); restore with the version that the cluster ran")
        }
        commands.append((LogIndex(index), command))
    }
}
