import JOSE
import Raft
package import TrustStore

/// Finds the gaps of the archive, and fills them with entries from other members.
extension AuditArchive {
    package enum FillResult: Equatable, Sendable {
        case stored
        /// The page does not lie at the end of a gap, or its entries do not lead to the hash that this member has there.
        case mismatch
    }

    /// The entries that neither the archive nor the log has. An archive that cannot be read counts as empty.
    package func gaps(with log: LogStore) -> AuditGaps {
        do {
            try align(with: log)
            return try read { db in
                let starts: [LogTail] = try ArchiveSchema.starts(db, file: path)
                return AuditGaps(try starts.compactMap { try Self.gap(endingAt: $0, db) })
            }
        } catch {
            let logStart: LogIndex? = try? log.recordStartIndex()
            return AuditGaps(through: logStart ?? log.lastIndex)
        }
    }

    /// Adds a page at the end of a gap in one transaction, without the entries that the retention would delete.
    ///
    /// - Parameter now: Unix seconds.
    package func fill(with page: AuditRun, retention: AuditRetention, now: Int64) throws(StorageError) -> FillResult {
        guard let newest = end?.position.index, try endsGap(page) else { return .mismatch }
        var base = LogTail(position: page.base, chain: page.baseChain)
        var records: [AuditRecord] = page.records
        // `isUnwanted` is nil for an entry without a timestamp. Such an entry is dropped only if a later one is.
        let lastExpired: Int? = records.lastIndex {
            Self.isUnwanted($0.entry, retention, newest: newest, now: now) == true
        }
        if let lastExpired {
            base = LogTail(position: records[lastExpired].entry.position, chain: records[lastExpired].chain)
            records.removeSubrange(...lastExpired)
            expiredThrough = max(expiredThrough, base.position.index)
        }
        try write { try insert(records, after: base, $0) }
        return .stored
    }

    /// Returns true if the page lies within a gap, and its hash chain leads to the hash that is stored for the gap's end.
    private func endsGap(_ page: AuditRun) throws(StorageError) -> Bool {
        guard let last = page.records.last, Self.isChained(page) else { return false }
        let end = LogTail(position: last.entry.position, chain: last.chain)
        return try read { db in
            guard try ArchiveSchema.starts(db, file: path).contains(end) else { return false }
            guard let gap = try Self.gap(endingAt: end, db) else { return false }
            return gap.contains(page.base.index.next)
        }
    }

    private static func isChained(_ page: AuditRun) -> Bool {
        var walk = ChainWalk(LogTail(position: page.base, chain: page.baseChain))
        do {
            for record in page.records {
                try walk.take(
                    index: record.entry.index.rawValue, term: record.entry.term.rawValue,
                    kind: UInt64(record.entry.kind.rawValue), payload: record.entry.payload, chain: record.chain)
            }
            return true
        } catch {
            return false
        }
    }

    /// Returns the missing entries before a run of stored entries, or nil if none are missing.
    ///
    /// - Parameter start: A row of the table `starts`, which holds the position and hash that precede each run.
    private static func gap(endingAt start: LogTail, _ db: Database) throws -> ClosedRange<LogIndex>? {
        let end: LogIndex = start.position.index
        let row: Row? = try db.firstRow("SELECT max(idx) FROM entries WHERE idx <= ?", [.counter(end.rawValue)])
        let lastStored = LogIndex(row?.counter(0) ?? 0)
        return lastStored < end ? lastStored.next...end : nil
    }

    private func insert(_ records: [AuditRecord], after base: LogTail, _ db: Database) throws {
        guard let last = records.last?.entry.index else { return }
        var outcomes: [LogIndex: [UInt8]] = [:]
        for record in records { outcomes[record.entry.index] = record.outcome?.encodedJSON.encoded() }
        try AuditRows.insert(db, records, outcomes: outcomes)

        // The run of stored entries now starts at `base`, unless it has reached the previous run.
        let baseIndex: SQLValue = .counter(base.position.index.rawValue)
        try db.execute("DELETE FROM starts WHERE idx BETWEEN ? AND ?", [baseIndex, .counter(last.rawValue)])
        let isGapClosed: Bool = try ArchiveSchema.point(db, at: base.position.index, file: path) == base
        guard !isGapClosed else { return }
        // An entry with another hash is from a history that a repair has replaced. The next page brings the right one.
        try db.execute(
            "INSERT OR IGNORE INTO set_aside SELECT idx, term, kind, payload, chain FROM entries WHERE idx = ?",
            [baseIndex])
        try db.execute("DELETE FROM entries WHERE idx = ?", [baseIndex])
        try ArchiveSchema.putStart(db, base)
    }
}
