import TrustStore

/// Writes rows of one collection, within one transaction.
final class CollectionWriter {
    let collection: StateCollection
    private let db: Database
    private let insertion: Cursor
    private let deletion: Cursor
    private var checksums: RowChecksum
    /// Created for the first row that has an origin.
    private var bundles: BundleWriter?

    init(_ collection: StateCollection, in db: Database) throws {
        let table = collection.rawValue
        self.collection = collection
        self.db = db
        insertion = try db.repeated("INSERT OR REPLACE INTO \(table) (key, value, checksum) VALUES (?, ?, ?)")
        deletion = try db.repeated("DELETE FROM \(table) WHERE key = ?")
        checksums = RowChecksum(table: table)
    }

    /// A nil value removes the row.
    ///
    /// - Parameter origin: The log entry that created the row. Only collections that can have millions of rows have
    ///   origins. Their rows are stored in bundles, which pack consecutively created rows into one value.
    func change(key: Span<UInt8>, to value: Span<UInt8>?, origin: RowOrigin?) throws {
        if let origin {
            let bundles = try bundles ?? BundleWriter(collection, in: db)
            self.bundles = bundles
            if origin.isNew, let value { return try bundles.add(key: key, value: value, origin: origin.index) }
            if try bundles.change(key: key, to: value, origin: origin.index) { return }
        }
        // The row has no origin or is in no bundle, so it belongs in the collection's own table.
        guard let value else { return try deletion.execute(key: key) }
        let checksum = checksums.of(key: key, value: value)
        try insertion.execute(key: key, value: value, checksum: checksum.span)
    }

    /// Call this before the transaction ends.
    func finish() throws { try bundles?.finish() }
}
