package import Raft
package import TrustStore

/// The applied state of one member, in one SQLite file (`state.db`), with the index it stands at in
/// the same transaction as the effects of the entries up to there.
///
/// `synchronous=NORMAL` is enough: the log, which is synced, comes first, so a power cut that takes back
/// the newest transactions only means that the member applies those entries again. It cannot take back a
/// part of one, and so index and effects never part. Not thread-safe; the storage thread owns it, and may lend it.
package final class StateStore {
    private var file: SQLiteFile
    private let clusterID: String
    /// The entry up to which this state holds; the member applies from the next one on.
    package private(set) var applied: AppliedPoint

    private init(file: SQLiteFile, clusterID: String, applied: AppliedPoint) {
        self.file = file
        self.clusterID = clusterID
        self.applied = applied
    }

    package static func create(path: String, clusterID: String) throws(StorageError) -> StateStore {
        let file = try SQLiteFile.create(path: path, durability: .normal, letsReadersIn: true) { db in
            try StateSchema.create(db, clusterID: clusterID)
            try StateSchema.put(db, applied: .start)
        }
        return StateStore(file: file, clusterID: clusterID, applied: .start)
    }

    package static func open(path: String, clusterID: String) throws(StorageError) -> StateStore {
        let (file, applied) = try openFile(path: path, clusterID: clusterID)
        return StateStore(file: file, clusterID: clusterID, applied: applied)
    }

    /// As `open` and then `loadState`, but the pages are looked through beside the reading of the rows.
    package static func load(path: String, clusterID: String) throws(StorageError) -> (StateStore, TrustState) {
        let (file, applied) = try openUnchecked(path: path, clusterID: clusterID)
        var damage: StorageError?
        let check = SideThread {
            do throws(StorageError) {
                try SQLiteFile.reading(path: path) { try SQLiteFile.checkPages($0, file: path) }
            } catch {
                damage = error
            }
        }
        let store = StateStore(file: file, clusterID: clusterID, applied: applied)
        let state = Result { () throws(StorageError) in try store.loadState() }
        check.join()
        // Rows that were lost with their page are missed by no checksum.
        if let damage { throw damage }
        let loaded = try state.get()
        try prepareForWrites(file)
        return (store, loaded)
    }

    private static func openFile(
        path: String, clusterID: String
    ) throws(StorageError) -> (SQLiteFile, AppliedPoint) {
        let (file, applied) = try openUnchecked(path: path, clusterID: clusterID)
        try file.checkPages()
        try prepareForWrites(file)
        return (file, applied)
    }

    /// After a failed fsync in an earlier run, parts of the WAL may exist only in the kernel's cache. See `SQLiteFile.settle`.
    private static func prepareForWrites(_ file: SQLiteFile) throws(StorageError) {
        try SQLiteFile.postponing(file.settle)
        try file.write(StateSchema.addLaterTables)
    }

    private static func openUnchecked(
        path: String, clusterID: String
    ) throws(StorageError) -> (SQLiteFile, AppliedPoint) {
        let file = try SQLiteFile.open(path: path, durability: .normal, letsReadersIn: true)
        let applied = try file.read { db in
            try FileHeader.checkState(db, clusterID: clusterID, file: path)
            return try StateSchema.applied(db, file: path)
        }
        return (file, applied)
    }

    /// Every row, checked against its checksum and read into the trust store's types.
    package func loadState() throws(StorageError) -> TrustState {
        let path = file.path
        return try file.read { try Self.load($0, file: path) }
    }

    private static func featureLevel(_ db: Database) throws -> Int64? {
        guard try db.tableExists(StateCollection.meta.rawValue) else { return nil }
        return try db.firstRow("SELECT json_extract(value, '$.feature_level') FROM \(StateCollection.meta.rawValue)")?.integer(0)
    }

    /// Before any row is read: those of a later level may be of kinds that this binary takes for damage.
    private static func checkLevel(_ db: Database, file: String) throws {
        guard let level = try featureLevel(db), level > TrustState.featureLevel else { return }
        throw StorageError.unsupportedVersion(
            file: file, found: "feature level \(level)", supported: Int(TrustState.featureLevel))
    }

    static func load(_ db: Database, file path: String) throws -> TrustState {
        try checkLevel(db, file: path)
        var loader = StateLoading(file: path)
        for collection in StateCollection.allCases {
            loader.begin(collection)
            try StateSchema.uncheckedRows(db, of: collection, file: path) { try loader.add(key: $0, value: $1, checksum: $2) }
            try BundleTable(of: collection, in: db)?.readAll(db, file: path) { try loader.add(checkedKey: $0, value: $1) }
        }
        return try loader.finish()
    }

    /// Looks through every page and row, as another connection would; for a scrub in the background.
    package static func scrub(path: String) throws(StorageError) {
        try SQLiteFile.reading(path: path) { db in
            // One transaction, so that every row is of one moment.
            try db.transaction(writes: false) {
                try SQLiteFile.checkPages(db, file: path)
                try StateSchema.checkRows(db, file: path)
            }
        }
    }

    /// Stores the effects of the entries up to `point`, all or nothing. Several entries may share one
    /// call, their changes one after the other; entries that change nothing are covered by the index.
    package func apply(_ changes: [StateChange], through point: AppliedPoint) throws(StorageError) {
        try apply(packed: PackedChanges(changes), through: point)
    }

    package func apply(packed changes: PackedChanges, through point: AppliedPoint) throws(StorageError) {
        let before = applied.position.index
        try file.write { db in
            guard point.position.index > before else {
                throw StorageError.outOfOrder(expected: before.next, found: point.position.index)
            }
            try StateSchema.perform(db, changes)
            try StateSchema.put(db, applied: point)
        }
        applied = point
    }

    /// What became of the commands in a range of the log, as far as it is remembered, in JSON; for the audit record.
    package func outcomes(in range: ClosedRange<LogIndex>) throws(StorageError) -> [LogIndex: [UInt8]] {
        try file.read { try StateSchema.outcomes($0, in: range) }
    }

    /// Makes durable what `apply` has stored. False when a reader stood in the way.
    package func sync() throws(StorageError) -> Bool { try file.sync() }

    /// Puts the file at `next`, a verified snapshot, in this file's place. A crash at any point leaves one of
    /// the two, whole: `SnapshotFiles.finishInstallation` goes on from there.
    ///
    /// - Throws: nothing that could be tried again here, also when it is space that lacks: the old file is closed.
    package func replace(by next: String) throws(StorageError) {
        let path = file.path
        do throws(StorageError) {
            try file.abandon()
            try SnapshotFiles.swap(next, into: path)
            (file, applied) = try Self.openFile(path: path, clusterID: clusterID)
        } catch {
            guard case .diskFull = error else { throw error }
            throw .ioError(file: path, what: "no space left while installing a snapshot")
        }
    }

    package func close() throws(StorageError) {
        try file.close()
    }
}
