import Raft

/// The table `used_ids` of the audit archive, which numbers the items of `PackedUseReport` from 1. Rows are never deleted.
struct UsedIDTable {
    /// Further items stay unpacked. This limits the memory of `loadAll`.
    static let countMax: Int = 4_000_000
    /// The value of the column `kind` for a command whose payload is packed. No `EntryKind` has it.
    static let packedKind: SQLValue = .integer(128)

    private static let kindColumn: Int = 2
    private static let payloadColumn: Int = 3

    private let item: (Int) throws -> ArraySlice<UInt8>?

    /// Leaves the packed items out, for a reader that needs only the kind and the time of a report.
    static var omittingItems: UsedIDTable { UsedIDTable { _ in [] } }

    /// Reads each item when it is needed.
    static func reading(_ db: Database) -> UsedIDTable {
        UsedIDTable { try db.firstRow("SELECT item FROM used_ids WHERE number = ?", [.counter($0)])?.blob(0)?[...] }
    }

    /// Reads all items at once, for a reader of the whole archive.
    static func loadAll(_ db: Database) throws -> UsedIDTable {
        var bytes: [UInt8] = []
        var ends: [UInt32] = [0]
        if try db.tableExists("used_ids") {
            let rows = try db.cursor("SELECT number, item FROM used_ids ORDER BY number LIMIT ?", [.counter(countMax)])
            while let row = try rows.next(), row.counter(0) == UInt64(ends.count), let item = row.blob(1) {
                bytes += item
                ends.append(UInt32(clamping: bytes.count))
            }
        }
        // The member may add rows while the archive is read.
        let later: UsedIDTable = .reading(db)
        return UsedIDTable { [bytes, ends] number in
            guard (1..<ends.count).contains(number) else { return try later.item(number) }
            return bytes[Int(ends[number - 1])..<Int(ends[number])]
        }
    }

    /// Returns a row of `entries` as it was in the log.
    func unpacking(_ row: Row, file: String) throws -> Row {
        guard row.values[Self.kindColumn] == Self.packedKind, let packed = row.blob(Self.payloadColumn) else {
            return row
        }
        var values: [SQLValue] = row.values
        values[Self.kindColumn] = .counter(EntryKind.command.rawValue)
        do {
            values[Self.payloadColumn] = .blob(try PackedUseReport.unpack(packed, item: item))
        } catch is PackedUseReport.Malformed {
            throw StorageError.corrupt(
                file: file, index: row.counter(0).map { LogIndex($0) }, what: "the entry is unreadable")
        }
        return Row(values: values)
    }

    /// Packs the values of a new row of `entries`, if its entry is a report of last use. Call it in a transaction.
    static func pack(_ values: inout [SQLValue], of entry: Entry, in db: Database) throws {
        guard entry.kind == .command else { return }
        var count: Int?
        let packed: [UInt8]? = try PackedUseReport.pack(entry.payload) { item in
            let known: Int = try count ?? prepare(db)
            count = known
            let value: SQLValue = .blob(Array(item))
            if let number = try db.firstRow("SELECT number FROM used_ids WHERE item = ?", [value])?.counter(0) {
                return Int(number)
            }
            guard known < countMax else { return nil }
            try db.execute("INSERT INTO used_ids (number, item) VALUES (?, ?)", [.counter(known + 1), value])
            count = known + 1
            return count
        }
        guard let packed else { return }
        values[kindColumn] = packedKind
        values[payloadColumn] = .blob(packed)
    }

    /// Creates the table if it does not exist, and returns its highest number.
    private static func prepare(_ db: Database) throws -> Int {
        if try !db.tableExists("used_ids") {
            try db.execute("CREATE TABLE used_ids (number INTEGER PRIMARY KEY, item BLOB NOT NULL UNIQUE)")
            try FileHeader.setFormat(FileHeader.formatWithPackedReports, db)
        }
        return Int(try db.firstRow("SELECT max(number) FROM used_ids")?.counter(0) ?? 0)
    }
}
