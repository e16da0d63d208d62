import Raft
import TrustStore

/// The bundles of one collection. The *origin* of a row is the index of the entry that created it, and each bundle is
/// keyed by the origin of its first row.
///
/// A row is stored in the last bundle that starts at or before its origin, or else in the collection's own table. Rows
/// from before feature level 2 remain in that table.
struct BundleTable {
    /// A bundle, and the range of origins whose rows belong in it.
    struct Slot {
        let origins: Range<LogIndex>
        /// Nil if the bundle is damaged, or if the origins precede the first bundle.
        let bundle: RowBundle?
    }

    let collection: StateCollection
    let name: String

    private static let all = StateCollection.withOrigins.map { BundleTable($0) }
    private static let columns = "first, rows, checksum"

    init(_ collection: StateCollection) {
        self.collection = collection
        name = collection.rawValue + "_bundles"
    }

    /// Returns nil unless this file can have bundles for the collection. The tables and the format marker are written
    /// together, and either one is sufficient, so that one flipped bit cannot hide the rows.
    init?(of collection: StateCollection, in db: Database) throws {
        guard StateCollection.withOrigins.contains(collection) else { return nil }
        self.init(collection)
        guard try db.tableExists(name) || FileHeader.hasBundles(db) else { return nil }
    }

    /// Also changes the file's format, so that a version that cannot read bundles rejects the file.
    static func createAll(_ db: Database) throws {
        for table in all {
            try db.executeScript(
                "CREATE TABLE \(table.name) (first INTEGER PRIMARY KEY, rows BLOB NOT NULL, checksum BLOB NOT NULL)")
        }
        try FileHeader.noteBundles(db)
    }

    // MARK: Reading

    /// Every row, oldest first.
    func readAll(_ db: Database, file: String, each body: (_ key: Span<UInt8>, _ value: Span<UInt8>) throws -> Void)
        throws
    {
        let rows = try db.cursor("SELECT \(Self.columns) FROM \(name) ORDER BY first")
        while let row = try rows.next() {
            guard let bytes = checkedBytes(of: row), try RowBundle.read(bytes.span, each: body) else {
                throw StateSchema.damagedRow(of: collection, file: file)
            }
        }
    }

    /// Reads the rows of the intact bundles that may contain one of these origins.
    func read(
        _ db: Database, around origins: ClosedRange<LogIndex>,
        each body: (_ key: Span<UInt8>, _ value: Span<UInt8>) -> Void
    ) throws {
        let start = "coalesce((SELECT max(first) FROM \(name) WHERE first <= ?), 0)"
        let rows = try db.cursor(
            "SELECT \(Self.columns) FROM \(name) WHERE first BETWEEN \(start) AND ?",
            [.counter(origins.lowerBound.rawValue), .counter(origins.upperBound.rawValue)])
        while let row = try rows.next() {
            if let bytes = checkedBytes(of: row) { _ = RowBundle.read(bytes.span, each: body) }
        }
    }

    /// Finds the bundle that would contain a row with this origin.
    func find(_ origin: LogIndex, in db: Database) throws -> Slot {
        let parameters = [SQLValue.counter(origin.rawValue)]
        let row = try db.firstRow(
            "SELECT \(Self.columns) FROM \(name) WHERE first <= ? ORDER BY first DESC LIMIT 1", parameters)
        let nextRow = try db.firstRow("SELECT min(first) FROM \(name) WHERE first > ?", parameters)
        let storedFirst: UInt64 = row?.counter(0) ?? 0
        let storedEnd: UInt64 = min(nextRow?.counter(0) ?? .max, LogIndex.max.rawValue)
        // Clamp both bounds so that the range contains the origin, because corruption may have reordered the keys.
        let origins = LogIndex(min(storedFirst, origin.rawValue))..<max(LogIndex(storedEnd), origin.next)
        guard let row, let bytes = checkedBytes(of: row) else { return Slot(origins: origins, bundle: nil) }
        return Slot(origins: origins, bundle: RowBundle(decoding: bytes.span))
    }

    /// Returns the encoded bundle, or nil if the row does not match its checksum.
    private func checkedBytes(of row: Row) -> [UInt8]? {
        guard let first = row.counter(0), let bytes = row.blob(1), row.blob(2) == checksum(first, bytes) else {
            return nil
        }
        return bytes
    }

    /// Computes the checksum as for a row whose key is the first index in decimal.
    private func checksum(_ first: UInt64, _ bytes: [UInt8]) -> [UInt8] {
        var checksums = RowChecksum(table: name)
        let key = String(first)
        let checksum = checksums.of(key: key.utf8.span, value: bytes.span)
        return checksum.indices.map { checksum[$0] }
    }

    // MARK: Writing

    /// - Parameter isNew: If true, the bundle never replaces an existing one, which might be damaged.
    func put(_ bundle: RowBundle, at first: LogIndex, isNew: Bool, in db: Database) throws {
        let bytes = bundle.encoded
        let sql: String =
            isNew
            ? "INSERT INTO \(name) (\(Self.columns)) VALUES (?, ?, ?)"
            : "UPDATE \(name) SET rows = ?2, checksum = ?3 WHERE first = ?1"
        try db.execute(sql, [.counter(first.rawValue), .blob(bytes), .blob(checksum(first.rawValue, bytes))])
    }

    func remove(at first: LogIndex, in db: Database) throws {
        try db.execute("DELETE FROM \(name) WHERE first = ?", [.counter(first.rawValue)])
    }
}
