import Crypto
import Raft
import TrustStore

/// The tables of state.db: one per collection of the trust store, with a checksum for each row, and those of
/// `BundleTable`.
enum StateSchema {
    static func create(_ db: Database, clusterID: String) throws {
        // The member ID is omitted. A copy of this file is a snapshot, and must not be able to start as its member.
        try FileHeader.write(db, ["cluster_id": clusterID])
        try db.executeScript(
            """
            CREATE TABLE applied (
                id INTEGER PRIMARY KEY CHECK (id = 1), idx INTEGER NOT NULL, term INTEGER NOT NULL,
                chain BLOB NOT NULL, configuration BLOB NOT NULL, effects BLOB NOT NULL, checksum BLOB NOT NULL)
            """)
        for collection in StateCollection.allCases { try createTable(db, collection) }
    }

    private static func createTable(_ db: Database, _ collection: StateCollection) throws {
        try db.executeScript(
            """
            CREATE TABLE \(collection.rawValue) (
                key TEXT PRIMARY KEY, value TEXT NOT NULL, checksum BLOB NOT NULL) WITHOUT ROWID
            """)
    }

    /// The collections that every file of this format has. A file that lacks a later collection is only older. A file
    /// that lacks one of these is corrupt, and must not be treated as empty.
    private static let firstCollections: Set = [
        "meta", "cluster", "members", "join_tokens", "signing_keys", "revoked_tokens", "broad_revocations",
        "named_tokens", "certificates", "add_tokens", "imported_keys", "authorities", "revocation_lists",
        "revoked_serials", "issued_certificates", "cluster_list", "requests",
    ]

    private static func isLater(_ collection: StateCollection) -> Bool {
        !firstCollections.contains(collection.rawValue)
    }

    static func addLaterTables(_ db: Database) throws {
        for collection in StateCollection.allCases where isLater(collection) {
            if try !db.tableExists(collection.rawValue) { try createTable(db, collection) }
        }
    }

    private static let appliedColumns = "idx, term, chain, configuration, effects, checksum"

    static func put(_ db: Database, applied point: AppliedPoint) throws {
        try db.execute(
            "INSERT OR REPLACE INTO applied (id, \(appliedColumns)) VALUES (1, ?, ?, ?, ?, ?, ?)",
            [
                .counter(point.position.index.rawValue), .counter(point.position.term.rawValue), .blob(point.chain),
                .blob(point.configuration.encoded()), .blob(point.effects), .blob(checksum(of: point)),
            ])
    }

    static func applied(_ db: Database, file: String) throws -> AppliedPoint {
        let damaged = StorageError.corrupt(file: file, index: nil, what: "the applied index is unreadable")
        guard let row = try db.firstRow("SELECT \(appliedColumns) FROM applied") else { throw damaged }
        guard let index = row.counter(0), let term = row.counter(1), let chain = row.blob(2),
            let encodedConfiguration = row.blob(3), let effects = row.blob(4)
        else { throw damaged }
        guard let configuration = try? Configuration(decoding: encodedConfiguration) else { throw damaged }
        let limit = AppliedPoint.positionMax
        guard index <= limit.index.rawValue, term <= limit.term.rawValue else { throw damaged }
        let point = AppliedPoint(
            position: LogPosition(term: Term(term), index: LogIndex(index)), chain: chain, configuration: configuration,
            effects: effects)
        guard row.blob(5) == checksum(of: point) else { throw damaged }
        return point
    }

    static func perform(_ db: Database, _ changes: PackedChanges) throws {
        var writers: [CollectionWriter] = []
        func writer(of collection: StateCollection) throws -> CollectionWriter {
            if let writer = writers.first(where: { $0.collection == collection }) { return writer }
            let writer = try CollectionWriter(collection, in: db)
            writers.append(writer)
            return writer
        }
        try changes.read { collection, key, value, origin in
            try writer(of: collection).change(key: key, to: value, origin: origin)
        }
        for writer in writers { try writer.finish() }
    }

    /// Verifies every row, because a flipped bit in a revocation would make its token valid again.
    static func checkRows(_ db: Database, file: String, each: (StateCollection) -> Void = { _ in }) throws {
        for collection in StateCollection.allCases {
            var checksums = RowChecksum(table: collection.rawValue)
            try uncheckedRows(db, of: collection, file: file) { key, value, checksum in
                guard checksums.matches(checksum, key: key, value: value) else {
                    throw damagedRow(of: collection, file: file)
                }
                each(collection)
            }
            try BundleTable(of: collection, in: db)?.readAll(db, file: file) { _, _ in each(collection) }
        }
    }

    /// Reads rows without verifying them. The caller must verify each checksum.
    static func uncheckedRows(
        _ db: Database, of collection: StateCollection, file: String,
        _ body: (_ key: Span<UInt8>, _ value: Span<UInt8>, _ checksum: Span<UInt8>) throws -> Void
    ) throws {
        if isLater(collection), try !db.tableExists(collection.rawValue) { return }
        let rows = try db.cursor("SELECT key, value, checksum FROM \(collection.rawValue) ORDER BY key")
        while try rows.advance() {
            let hasValidColumnTypes = try rows.withKeyValueChecksum(body) != nil
            guard hasValidColumnTypes else { throw damagedRow(of: collection, file: file) }
        }
    }

    static func damagedRow(of collection: StateCollection, file: String) -> StorageError {
        .corrupt(file: file, index: nil, what: "a row of \(collection.rawValue) fails its checksum")
    }

    /// Returns the stored outcomes of the commands in a range of the log, each as the bytes of its `encodedJSON`.
    static func outcomes(_ db: Database, in range: ClosedRange<LogIndex>) throws -> [LogIndex: [UInt8]] {
        let table = StateCollection.requests.rawValue
        let rows = try db.cursor(
            "SELECT key, value, checksum FROM \(table) WHERE key BETWEEN ? AND ?",
            [.string(RequestRowKey.text(range.lowerBound)), .string(RequestRowKey.text(range.upperBound))])
        var outcomes: [LogIndex: [UInt8]] = [:]
        func keep(_ key: Span<UInt8>, _ value: Span<UInt8>) {
            guard let index = RequestRowKey.index(key), range.contains(index),
                let place = CommandOutcome.range(inRow: value)
            else { return }
            outcomes[index] = unsafe value.extracting(place).withUnsafeBufferPointer { unsafe Array($0) }
        }
        var checksums = RowChecksum(table: table)
        while try rows.advance() {
            rows.withKeyValueChecksum { key, value, checksum in
                if checksums.matches(checksum, key: key, value: value) { keep(key, value) }
            }
        }
        try BundleTable(of: .requests, in: db)?.read(db, around: range, each: keep)
        return outcomes
    }

    private static func checksum(of point: AppliedPoint) -> [UInt8] {
        var hash = SHA256Stream()
        hash.update(point.position.index.rawValue)
        hash.update(point.position.term.rawValue)
        hash.update(point.chain)
        hash.update(point.configuration.encoded())
        hash.update(point.effects)
        return Array(hash.finalize().prefix(8))
    }
}
