import Crypto
import Raft
import Storage
import TrustStore

/// Collects from audit exports the entries that a cluster logged after a known state. That state is a backup, or the
/// applied state of the surviving member in a recovery.
package struct LaterEntries: Sendable {
    /// The entries are held in memory. An import of a million API keys takes a tenth of this.
    var bytesMax: Int = 4 << 30
    private(set) var entries: [Entry] = []
    /// Verifies the hash chain, and holds its current end.
    private var walk: AuditWalk
    private let firstChain: [UInt8]
    private var byteCount: Int = 0
    /// The entries that the surviving member has logged but not applied. They fill the gap before an export that starts
    /// later than the known state.
    private let survivorEntries: [Entry]

    /// An entry's term must be lower than this.
    private static let termLimit: UInt64 = 1 << 62

    /// The index of the last entry, or of the known state if no entry follows it.
    package var lastIndex: UInt64 { walk.index }
    package var chain: [UInt8] { walk.chain }

    package init(after backup: Backup) { self.init(after: backup.index, chain: backup.chain) }

    init(after index: UInt64, chain: [UInt8], own: [Entry] = []) {
        walk = AuditWalk(after: index, chain: chain)
        firstChain = chain
        survivorEntries = own
    }

    /// Ignores an entry that is known already. Any other entry must continue the hash chain, which rejects the export of
    /// another cluster and an export with a gap.
    package mutating func take(
        index: UInt64, term: UInt64, kind: UInt64, bytes: [UInt8], chain: [UInt8]
    ) throws(AuditFault) {
        guard index > walk.index else { return }
        takeSurvivorEntries(before: index)
        guard index == walk.index + 1 else {
            throw .unreadable("it lacks entry \(walk.index + 1); use an export that starts earlier, or a newer backup")
        }
        do throws(AuditFault) {
            try walk.take(index: index, term: term, kind: kind, bytes: bytes, chain: chain)
        } catch {
            throw .unreadable("it does not continue this log; it comes from another cluster, or from another restore")
        }
        guard let entry = Self.readableEntry(index: index, term: term, kind: kind, payload: bytes) else {
            throw .unreadable("this version cannot read entry \(index); use the version that the cluster ran")
        }
        byteCount += bytes.count
        guard byteCount <= bytesMax else {
            throw .unreadable("it has more than \(bytesMax) bytes of later changes; use a newer backup")
        }
        entries.append(entry)
    }

    /// The index up to which a MAC shows that the entries are the cluster's own. The MACs of other histories are ignored.
    func lastAuthenticatedIndex(among macs: [ExportMAC], dataKey: SecretBytes) throws(BackupFault) -> UInt64 {
        let byChain = [[UInt8]: [ExportMAC]](grouping: macs, by: \.chain)
        var chain: [UInt8] = firstChain
        var last: UInt64 = 0
        for entry in entries {
            chain = LogChain.link(entry, after: chain)
            for mac in byChain[chain] ?? [] where try mac.isConfirmed(by: dataKey) { last = entry.index.rawValue }
        }
        return last
    }

    package func contains(index: UInt64, chainPrefix: [UInt8]) -> Bool {
        entries.prefix { $0.index.rawValue <= index }.reduce(firstChain) { LogChain.link($1, after: $0) }.starts(
            with: chainPrefix)
    }

    /// False if the later entries are only routine ones.
    package func hasChange(after index: UInt64) -> Bool {
        entries.contains {
            $0.index.rawValue > index
                && EntrySignificance(index: $0.index.rawValue, kind: UInt64($0.kind.rawValue), payload: $0.payload)
                    .isChange
        }
    }

    /// The entries that the survivor lacks. They replace its own entries from their first index on, as a later leader's
    /// entries would.
    var missing: [Entry] {
        let commonCount = zip(survivorEntries, entries).prefix { $0 == $1 }.count
        if commonCount < survivorEntries.count, let survivorLast = survivorEntries.last, let last = entries.last {
            // As in Raft, only entries from a later term may replace the survivor's.
            guard last.term > survivorLast.term else { return [] }
        }
        return Array(entries[commonCount...])
    }

    private mutating func takeSurvivorEntries(before index: UInt64) {
        let remaining = survivorEntries.dropFirst(entries.count)
        for entry in remaining.prefix(while: { $0.index.rawValue < index }) {
            walk = AuditWalk(after: entry.index.rawValue, chain: LogChain.link(entry, after: walk.chain))
            entries.append(entry)
        }
    }

    /// Returns nil if the kind is unknown, the term is too high, or a configuration cannot be decoded.
    private static func readableEntry(index: UInt64, term: UInt64, kind: UInt64, payload: [UInt8]) -> Entry? {
        guard let kind = UInt8(exactly: kind).flatMap(EntryKind.init), term < termLimit else { return nil }
        if kind == .configuration, (try? Configuration(decoding: payload)) == nil { return nil }
        return Entry(index: LogIndex(index), term: Term(term), kind: kind, payload: payload)
    }
}
