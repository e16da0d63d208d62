import JOSE
package import Raft
package import TrustStore

/// Reads the last entries of a range for a member that lacks them. A page has at least one entry, whatever its size.
package struct AuditPageReader {
    private let range: ClosedRange<LogIndex>
    private let countMax: Int
    private let bytesMax: Int

    package init(endOf range: ClosedRange<LogIndex>, countMax: Int, bytesMax: Int) {
        self.range = range
        self.countMax = countMax
        self.bytesMax = bytesMax
    }

    /// Returns nil if the archive lacks the last entry.
    package func read(from archive: AuditArchive) throws(StorageError) -> AuditRun? {
        let base: LogIndex = try archive.read { try baseOfPage(in: $0, file: archive.path) }
        return try AuditArchive.read(
            path: archive.path, after: base, through: range.upperBound, countMax: countMax, bytesMax: .max)
    }

    /// Returns nil if the log lacks the last entry. The records have no outcomes.
    package func read(from log: LogStore, archiveEnd: ChainPoint?) throws(StorageError) -> AuditRun? {
        let base: LogIndex = try log.file.read { try baseOfPage(in: $0, file: log.file.path) }
        return try log.auditRun(
            after: base, through: range.upperBound, archiveEnd: archiveEnd, countMax: countMax, bytesMax: .max)
    }

    /// Until an entry is archived, its outcome is stored with the state.
    package static func addingOutcomes(to page: AuditRun, from state: StateStore) throws(StorageError) -> AuditRun {
        guard let last = page.records.last?.entry.index else { return page }
        let outcomes: [LogIndex: [UInt8]] = try state.outcomes(in: page.base.index.next...last)
        let records: [AuditRecord] = page.records.map { record in
            var outcome: CommandOutcome?
            if let encoded = outcomes[record.entry.index] {
                outcome = try? CommandOutcome(encodedJSON: JSON(trusting: encoded))
            }
            return AuditRecord(entry: record.entry, chain: record.chain, outcome: outcome)
        }
        return AuditRun(base: page.base, baseChain: page.baseChain, records: records)
    }

    /// The index that precedes the page. The log and the archive have the same table.
    private func baseOfPage(in db: Database, file: String) throws -> LogIndex {
        let rows = try db.cursor(
            "SELECT \(LogSchema.columns) FROM entries WHERE idx BETWEEN ? AND ? ORDER BY idx DESC LIMIT ?",
            [.counter(range.lowerBound.rawValue), .counter(range.upperBound.rawValue), .counter(countMax)])
        var base: LogIndex = range.upperBound
        var bytes: Int = 0
        // The page grows backward from the end of the range, until an entry is missing or a limit is reached.
        while let row = try rows.next(), row.counter(0) == base.rawValue {
            bytes += try UsedIDTable.reading(db).unpacking(row, file: file).blob(3)?.count ?? 0
            let hasEntry = base < range.upperBound
            if bytes > bytesMax, hasEntry { break }
            base = base.previous
        }
        return base
    }
}
