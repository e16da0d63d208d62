import Crypto
package import Raft

/// Maps subjects to the audit log entries that may be about them, in one SQLite file (`audit-index.db`).
///
/// The file is derived from the audit log, so it can be deleted. Within the covered ranges, it omits no entry. It can name
/// other entries too, so a reader must check each one. Not thread-safe.
package final class SubjectIndex {
    /// Consecutive entries that are indexed.
    package struct Coverage: Sendable, Equatable {
        package let range: ClosedRange<LogIndex>
        /// The hash of the last entry. It shows whether the audit log still has the same history.
        package let chain: [UInt8]

        package init(_ range: ClosedRange<LogIndex>, chain: [UInt8]) {
            self.range = range
            self.chain = chain
        }
    }

    /// Rows are sorted by segment first. New rows therefore touch few pages, and old ones are cheap to delete.
    static let segmentEntries: UInt64 = 1 << 20

    private let file: SQLiteFile
    /// Sorted, and never adjacent or overlapping.
    package private(set) var coverage: [Coverage]

    /// Opens the file, or creates it.
    package init(path: String) throws(StorageError) {
        do throws(StorageError) {
            file = try SQLiteFile.open(path: path, durability: .normal)
        } catch {
            guard case .missing = error else { throw error }
            file = try SQLiteFile.create(path: path, durability: .normal, Self.createTables)
        }
        try file.write { db in
            _ = try FileHeader.read(db, file: path)
            try Self.createCoverage(db)
        }
        coverage = try file.read { db in
            try db.rows("SELECT first, last, chain FROM coverage_2 ORDER BY first").map { row in
                guard let first = row.counter(0), let last = row.counter(1), let chain = row.blob(2),
                    0 < first, first <= last, last < LogIndex.max.rawValue
                else { throw StorageError.corrupt(file: path, index: nil, what: "its coverage is unreadable") }
                return Coverage(LogIndex(first)...LogIndex(last), chain: chain)
            }
        }
    }

    package static func files(at path: String) -> [String] { [path + "-wal", path] }

    private static func createTables(_ db: Database) throws {
        try FileHeader.write(db, [:])
        try db.executeScript(
            """
            CREATE TABLE coverage (first INTEGER PRIMARY KEY, last INTEGER NOT NULL, chain BLOB NOT NULL);
            CREATE TABLE subjects (
                segment INTEGER, hash INTEGER, idx INTEGER, PRIMARY KEY (segment, hash, idx)) WITHOUT ROWID;
            """)
    }

    /// Versions before 0.7.0 did not index certificates. The ranges in their table `coverage` are therefore indexed again.
    private static func createCoverage(_ db: Database) throws {
        try db.execute(
            "CREATE TABLE IF NOT EXISTS coverage_2 (first INTEGER PRIMARY KEY, last INTEGER NOT NULL, chain BLOB NOT NULL)"
        )
    }

    /// Indexes a range that overlaps no covered one.
    package func add(_ subjects: [(subject: String, index: LogIndex)], covering new: Coverage) throws(StorageError) {
        var merged: [Coverage] = []
        for part in (coverage + [new]).sorted(by: { $0.range.lowerBound < $1.range.lowerBound }) {
            if let previous = merged.last, previous.range.upperBound.next == part.range.lowerBound {
                merged[merged.count - 1] = Coverage(
                    previous.range.lowerBound...part.range.upperBound, chain: part.chain)
            } else {
                merged.append(part)
            }
        }
        try store(merged) { db in
            let insertion = try db.repeated("INSERT OR IGNORE INTO subjects (segment, hash, idx) VALUES (?, ?, ?)")
            for (subject, index) in subjects {
                try insertion.execute([.counter(Self.segment(of: index)), Self.hash(subject), .counter(index.rawValue)])
            }
        }
    }

    /// Marks a range as not indexed. Its rows can stay, because readers check each entry.
    package func uncover(_ part: Coverage) throws(StorageError) {
        try store(coverage.filter { $0 != part }) { _ in }
    }

    /// Deletes the segments that end before this entry.
    package func forget(before index: LogIndex) throws(StorageError) {
        let segment: UInt64 = Self.segment(of: index)
        let start = LogIndex(segment * Self.segmentEntries)
        guard let oldest = coverage.first, oldest.range.lowerBound < start else { return }
        let kept: [Coverage] = coverage.filter { $0.range.upperBound >= start }.map {
            Coverage(max(start, $0.range.lowerBound)...$0.range.upperBound, chain: $0.chain)
        }
        try store(kept) { try $0.execute("DELETE FROM subjects WHERE segment < ?", [.counter(segment)]) }
    }

    /// Returns the first `countMax` entries of a covered range that may be about the subject.
    package func entries(
        about subject: String, in range: ClosedRange<LogIndex>, newestFirst: Bool, countMax: Int
    ) throws(StorageError) -> [LogIndex] {
        let segments = Array(Self.segment(of: range.lowerBound)...Self.segment(of: range.upperBound))
        let sql: String =
            "SELECT idx FROM subjects WHERE segment = ? AND hash = ? AND idx BETWEEN ? AND ? "
            + "ORDER BY idx \(newestFirst ? "DESC" : "ASC") LIMIT ?"
        let filter: [SQLValue] = [
            Self.hash(subject), .counter(range.lowerBound.rawValue), .counter(range.upperBound.rawValue),
        ]
        return try file.read { db in
            var found: [LogIndex] = []
            for segment in newestFirst ? segments.reversed() : segments where found.count < countMax {
                let rows: [Row] = try db.rows(sql, [.counter(segment)] + filter + [.counter(countMax - found.count)])
                found += rows.compactMap { $0.counter(0) }.map { LogIndex($0) }
            }
            return found
        }
    }

    package func close() { try? file.close() }

    private func store(_ new: [Coverage], with change: (Database) throws -> Void) throws(StorageError) {
        try file.write { db in
            try change(db)
            try db.execute("DELETE FROM coverage_2")
            for part in new {
                try db.execute(
                    "INSERT INTO coverage_2 (first, last, chain) VALUES (?, ?, ?)",
                    [
                        .counter(part.range.lowerBound.rawValue), .counter(part.range.upperBound.rawValue),
                        .blob(part.chain),
                    ])
            }
        }
        coverage = new
    }

    private static func segment(of index: LogIndex) -> UInt64 { index.rawValue / segmentEntries }

    /// The first five bytes of the subject's SHA-256 hash.
    private static func hash(_ subject: String) -> SQLValue {
        .integer(SHA256.hash(Array(subject.utf8)).prefix(5).reduce(0) { $0 << 8 | Int64($1) })
    }
}
