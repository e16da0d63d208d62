import Raft
import Storage

/// The entries that a cluster logged after a known state, as audit exports have them.
package struct LaterEntries: Sendable {
    /// The entries are held in memory. An import of a million API keys takes a tenth of this.
    var bytesMax: Int = 4 << 30
    private(set) var entries: [Entry] = []
    private var walk: AuditWalk
    private var byteCount: Int = 0
    /// A survivor's unapplied entries, which bridge the distance to an export that starts later.
    private let own: [Entry]

    /// The index of the last entry, or of the known state if no entry follows it.
    package var lastIndex: UInt64 { walk.index }
    package var chain: [UInt8] { walk.chain }

    package init(after backup: Backup) { self.init(after: backup.index, chain: backup.chain) }

    init(after index: UInt64, chain: [UInt8], own: [Entry] = []) {
        walk = AuditWalk(after: index, chain: chain)
        self.own = own
    }

    /// Ignores an entry that is known already. Any other entry must continue the hash chain, which rejects the export of
    /// another cluster and an export with a gap.
    package mutating func take(
        index: UInt64, term: UInt64, kind: UInt64, bytes: [UInt8], chain: [UInt8]
    ) throws(AuditFault) {
        guard index > walk.index else { return }
        for entry in own.dropFirst(entries.count).prefix(while: { $0.index.rawValue < index }) {
            walk = AuditWalk(after: entry.index.rawValue, chain: LogChain.link(entry, after: walk.chain))
            entries.append(entry)
        }
        guard index == walk.index + 1 else {
            throw .unreadable("it lacks entry \(walk.index + 1); use an export that starts earlier, or a newer backup")
        }
        do throws(AuditFault) {
            try walk.take(index: index, term: term, kind: kind, bytes: bytes, chain: chain)
        } catch {
            throw .unreadable("it does not continue this log; it comes from another cluster, or from another restore")
        }
        guard let kind = UInt8(exactly: kind).flatMap(EntryKind.init), term < 1 << 62,
            kind != .configuration || (try? Configuration(decoding: bytes)) != nil
        else { throw .unreadable("this version cannot read entry \(index); use the version that the cluster ran") }
        byteCount += bytes.count
        guard byteCount <= bytesMax else {
            throw .unreadable("it has more than \(bytesMax) bytes of later changes; use a newer backup")
        }
        entries.append(Entry(index: LogIndex(index), term: Term(term), kind: kind, payload: bytes))
    }

    /// The entries that the survivor lacks. They replace its own entries from their first index on, as a later leader's
    /// entries would.
    var missing: [Entry] {
        let common: Int = zip(own, entries).prefix { $0 == $1 }.count
        if common < own.count, let ours = own.last, let theirs = entries.last, theirs.term <= ours.term { return [] }
        return Array(entries[common...])
    }
}
