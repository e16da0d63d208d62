import TrustStore

/// Writes rows of one collection, within one transaction.
final class CollectionWriter {
    let collection: StateCollection
    private let insertion: Cursor
    private let deletion: Cursor
    private var checksums: RowChecksum

    init(_ collection: StateCollection, in db: Database) throws {
        let table = collection.rawValue
        self.collection = collection
        insertion = try db.repeated("INSERT OR REPLACE INTO \(table) (key, value, checksum) VALUES (?, ?, ?)")
        deletion = try db.repeated("DELETE FROM \(table) WHERE key = ?")
        checksums = RowChecksum(table: table)
    }

    func put(key: Span<UInt8>, value: Span<UInt8>) throws {
        let checksum = checksums.of(key: key, value: value)
        try insertion.execute(key: key, value: value, checksum: checksum.span)
    }

    func remove(key: Span<UInt8>) throws { try deletion.execute(key: key) }
}
