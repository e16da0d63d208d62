import Crypto
import JOSE
import Raft
import TrustStore

/// Rows of entries as readers of the audit record take them, from log.db and audit.db alike: of the right shape, and
/// with their hashes unchecked, because a server that leaves out what does not fit would hide it from whoever verifies.
enum AuditRows {
    static let archiveColumns = LogSchema.columns + ", outcome, checksum"

    /// Consecutive rows from `first` on: at least one if it exists, and no more than both bounds allow.
    static func read(
        _ db: Database, columns: String, file: String, from first: LogIndex, through last: LogIndex, countMax: Int, bytesMax: Int,
        usedIDs: UsedIDTable? = nil
    ) throws -> [AuditRecord] {
        guard first <= last, countMax > 0 else { return [] }
        let rows = try db.cursor(
            "SELECT \(columns) FROM entries WHERE idx BETWEEN ? AND ? ORDER BY idx LIMIT ?",
            [.counter(first.rawValue), .counter(last.rawValue), .counter(countMax)])
        var records: [AuditRecord] = []
        var bytes = 0
        var expected = first
        while let row = try rows.next() {
            guard row.counter(0) == expected.rawValue else { break }
            let record = try record(usedIDs?.unpacking(row, file: file) ?? row, at: expected, file: file)
            bytes += record.entry.payload.count
            if bytes > bytesMax, !records.isEmpty { break }
            records.append(record)
            expected = expected.next
        }
        return records
    }

    static func record(_ row: Row, at index: LogIndex, file: String) throws -> AuditRecord {
        guard let term = row.counter(1), term <= Term.max.rawValue,
            let kind = row.counter(2).flatMap({ UInt8(exactly: $0) }).flatMap(EntryKind.init(rawValue:)),
            let payload = row.blob(3), let chain = row.blob(4), chain.count == LogChain.byteCount
        else { throw StorageError.corrupt(file: file, index: index, what: "the entry is unreadable") }
        let entry = Entry(index: index, term: Term(term), kind: kind, payload: payload)
        guard row.count > 5 else { return AuditRecord(entry: entry, chain: chain) }
        let text = row.text(5).map { Array($0.utf8) }
        guard row.isNull(5) == (text == nil), row.blob(6) == checksum(outcome: text, chain: chain) else {
            throw StorageError.corrupt(file: file, index: index, what: "its recorded outcome fails its checksum")
        }
        let outcome = text.flatMap { try? JSON(trusting: $0) }.flatMap { try? CommandOutcome(encodedJSON: $0) }
        return AuditRecord(entry: entry, chain: chain, outcome: outcome)
    }

    /// - Parameter outcomes: in JSON; those of the records are not looked at.
    static func insert(_ db: Database, _ records: [AuditRecord], outcomes: [LogIndex: [UInt8]]) throws {
        let statement = try db.repeated(insertion)
        for record in records {
            let outcome = outcomes[record.entry.index]
            let own: [SQLValue] = [outcome.map(SQLValue.text) ?? .null, .blob(checksum(outcome: outcome, chain: record.chain))]
            var values: [SQLValue] = LogSchema.values(record.entry, chain: record.chain) + own
            try UsedIDTable.pack(&values, of: record.entry, in: db)
            try statement.execute(values)
        }
    }

    private static let insertion = "INSERT INTO entries (\(archiveColumns)) VALUES (?, ?, ?, ?, ?, ?, ?)"

    /// The outcome is no part of the chain, since the log does not hold it; this ties it to its entry, against accidents.
    static func checksum(outcome: [UInt8]?, chain: [UInt8]) -> [UInt8] {
        var hash = SHA256Stream()
        hash.update(chain)
        hash.update(UInt64(outcome == nil ? 0 : 1))
        hash.update(outcome ?? [])
        return Array(hash.finalize().prefix(8))
    }
}
