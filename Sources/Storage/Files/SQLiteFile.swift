import CSQLite
import EventLoop
import Notation
import Raft

/// One SQLite file in WAL mode, held exclusively by this object, or by this process if readers are let in.
///
/// No other program can use it meanwhile, and so none is in the way. Nothing of it is mapped into memory either: on a full
/// file system that writes nothing in place (btrfs), a write to a mapped page would end the process.
///
/// Not thread-safe: its owner confines it to one thread. After an error that is final (see
/// `StorageError.isFinal`) every later call fails with that same error until the file is opened anew.
final class SQLiteFile {
    enum Durability: String {
        /// Each commit returns after its fsync.
        case full = "FULL"
        /// A power cut may take back the newest commits, whole ones and in reverse order; never the file's sanity.
        case normal = "NORMAL"
    }

    /// So long an opening waits for another program that reads or checkpoints the file: a backup, say.
    static let otherProgramWaitSeconds = 3

    /// A write is followed by a checkpoint when the WAL has this many pages. The value is SQLite's default.
    static let checkpointPages = 1_000

    let path: String
    /// False when the owner decides when to checkpoint.
    var checkpointsAfterWrites = true
    private var database: Database?
    private var failure: StorageError?
    private var retainedWAL: RetainedWAL?

    /// Makes the file, or finishes one whose making was cut short, and fills it in one transaction.
    static func create(
        path: String, durability: Durability, letsReadersIn: Bool = false, _ fill: (Database) throws -> Void
    ) throws(StorageError) -> SQLiteFile {
        try onDisk(path) { try PrivateFile.createEmpty(path) }
        let file = try SQLiteFile(path: path, durability: durability, letsReadersIn: letsReadersIn)
        try file.write { db in
            guard try !db.tableExists(FileHeader.table) else { throw StorageError.alreadyExists(file: path) }
            try fill(db)
        }
        try onDisk(path) { try PrivateFile.synchronizeDirectory(of: path) }
        return file
    }

    /// A file whose making never finished counts as missing: nothing was promised on it.
    static func open(
        path: String, durability: Durability, letsReadersIn: Bool = false, retainsWAL: Bool = false
    ) throws(StorageError) -> SQLiteFile {
        guard PrivateFile.exists(path) else { throw .missing(file: path) }
        let file = try SQLiteFile(path: path, durability: durability, letsReadersIn: letsReadersIn, retainsWAL: retainsWAL)
        guard try file.read({ try $0.tableExists(FileHeader.table) }) else { throw .missing(file: path) }
        return file
    }

    /// Reads a file that another connection of this process may be writing, or that nobody writes any more.
    static func reading<Value>(path: String, _ work: (Database) throws -> Value) throws(StorageError) -> Value {
        do {
            let db = try Database(path: path, isReadOnly: true)
            defer { try? db.close() }
            return try work(db)
        } catch {
            throw .from(error, file: path)
        }
    }

    private init(path: String, durability: Durability, letsReadersIn: Bool, retainsWAL: Bool = false) throws(StorageError) {
        self.path = path
        if retainsWAL { retainedWAL = RetainedWAL(ofDatabase: path) }
        do {
            let db = try Database(path: Self.exclusiveURI(of: path), isReadOnly: false)
            db.setPersistsWAL(retainedWAL?.holdsSpace == true)
            try db.execute("PRAGMA busy_timeout = \(Self.otherProgramWaitSeconds * 1_000)")
            // Exclusive before the first access: two processes on one log would each believe their own tail.
            if !letsReadersIn { try db.execute("PRAGMA locking_mode = EXCLUSIVE") }
            guard try db.firstRow("PRAGMA journal_mode = WAL")?.text(0) == "wal" else {
                throw StorageError.ioError(file: path, what: "the file system does not support write-ahead logging")
            }
            try db.execute("PRAGMA synchronous = \(durability.rawValue)")
            try db.execute("PRAGMA cell_size_check = ON")
            // Takes the lock now rather than at the first write.
            try db.transaction(writes: true) {}
            // From now on only readers of this process could be in the way, and its loops wait for nobody.
            try db.execute("PRAGMA busy_timeout = 0")
            database = db
        } catch {
            throw explained(error)
        }
    }

    /// For the file access that locks other processes out, and keeps the WAL's index in the memory that the connections of this
    /// process share (https://www.sqlite.org/vfs.html, "unix-excl").
    private static func exclusiveURI(of path: String) -> String {
        let plain = Set("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~/".utf8)
        let encoded = path.utf8.map { plain.contains($0) ? String(UnicodeScalar($0)) : "%" + Hex.encode([$0]) }
        return (path.hasPrefix("/") ? "file://" : "file:") + encoded.joined() + "?vfs=unix-excl"
    }

    func read<Value>(_ work: (Database) throws -> Value) throws(StorageError) -> Value {
        try run(work)
    }

    /// All of `work` or nothing of it, durable as promised when this returns.
    func write(_ work: (Database) throws -> Void) throws(StorageError) {
        if retainedWAL != nil { database?.setPersistsWAL(true) }
        try run { db in try db.transaction(writes: true) { try work(db) } }
        if checkpointsAfterWrites, let database, database.walPageCount >= Self.checkpointPages {
            try Self.postponing(checkpoint)
        }
    }

    /// For a checkpoint of data that is already committed. If the disk is full, a later checkpoint does the work. A final error
    /// is thrown, because the WAL may have lost pages that a later checkpoint would copy into the database.
    static func postponing(_ checkpoint: () throws(StorageError) -> Void) throws(StorageError) {
        do throws(StorageError) {
            try checkpoint()
        } catch {
            if error.isFinal { throw error }
        }
    }

    /// Makes the commits so far as durable as `Durability.full` makes each.
    func syncCommits() throws(StorageError) {
        try run { try $0.syncWriteAheadLog() }
    }

    /// Moves what the WAL holds into the file proper.
    func checkpoint() throws(StorageError) {
        try run { try $0.checkpoint() }
    }

    /// Makes everything that was committed durable, also in a file whose commits are not synced. False when a
    /// reader stood in the way: try again later.
    func sync() throws(StorageError) -> Bool {
        try run { db in
            let row = try db.firstRow("PRAGMA wal_checkpoint(PASSIVE)")
            return row?.counter(0) == 0 && row?.counter(1) == row?.counter(2)
        }
    }

    /// Makes durable whatever an earlier process left in the WAL. Opening reads frames that were written
    /// but perhaps never synced, also those whose fsync failed, after which another fsync of the WAL
    /// proves nothing; so they are copied into the file proper, and that is synced.
    ///
    /// A retained WAL is written again in place instead. That needs no free space, and the file keeps its blocks.
    func settle() throws(StorageError) {
        let path = path
        if let retainedWAL {
            var frameCount: Int?
            try Self.postponing { () throws(StorageError) in frameCount = try checkpointCompletely() }
            guard frameCount != 0 else { return }
            return try failing { () throws(StorageError) in try onDisk(path) { try retainedWAL.rewrite() } }
        }
        try run { db in
            let row = try db.firstRow("PRAGMA wal_checkpoint(TRUNCATE)")
            guard row?.counter(0) == 0 else {
                throw StorageError.ioError(file: path, what: "data from an earlier run cannot be synced to disk")
            }
        }
    }

    /// - Returns: the number of frames in the WAL, all of which are now durable in the database. Nil if some are not.
    private func checkpointCompletely() throws(StorageError) -> Int? {
        try run { db in
            guard let row = try db.firstRow("PRAGMA wal_checkpoint(PASSIVE)"), row.integer(0) == 0,
                let frameCount = row.integer(1), frameCount >= 0, frameCount == row.integer(2)
            else { return nil }
            return Int(frameCount)
        }
    }

    /// Makes sure that a retained WAL still has `headroom` of allocated space after a write of `writeBytes`.
    func keepHeadroom(_ headroom: UInt64, writeBytes: UInt64) throws(StorageError) {
        guard headroom > 0, retainedWAL != nil else { return }
        database?.setPersistsWAL(true)
        if retainedWAL?.allocate(headroom: headroom, writeBytes: writeBytes) == false { throw .diskFull(file: path) }
    }

    /// Looks through all pages for structural damage, also in parts nobody reads today.
    func checkPages() throws(StorageError) {
        let path = path
        try run { try Self.checkPages($0, file: path) }
    }

    static func checkPages(_ db: Database, file: String) throws {
        let finding = try db.firstRow("PRAGMA quick_check(1)")?.text(0)
        guard finding == "ok" else {
            throw StorageError.corrupt(file: file, index: nil, what: finding ?? "quick_check returned no result")
        }
    }

    /// Checkpoints first, because SQLite does not report a failure of the checkpoint that it runs when it closes a file.
    func close() throws(StorageError) {
        do throws(StorageError) {
            if failure == nil { try Self.postponing(checkpointBeforeClosing) }
        } catch {
            try? abandon()
            throw error
        }
        try abandon()
    }

    private func checkpointBeforeClosing() throws(StorageError) {
        guard let retainedWAL else { return try checkpoint() }
        guard let frameCount = try checkpointCompletely(), frameCount > 0 else { return }
        // If this fails, the next start copies the same frames again.
        try? retainedWAL.invalidate()
    }

    /// Closes a file whose content no longer needs to reach the disk.
    func abandon() throws(StorageError) {
        defer {
            database = nil
            retainedWAL?.close()
            failure = failure ?? .closed(file: path)
        }
        do { try database?.close() } catch { throw .from(error, file: path) }
    }

    /// For work that may do without this file, but not after it has failed or was closed.
    func checkUsable() throws(StorageError) {
        if let failure { throw failure }
    }

    /// From now on every call fails with `error`.
    private func fail(with error: StorageError) {
        if failure == nil { failure = error }
    }

    /// Work on a file that belongs with this one: an error that is final there is so here.
    func failing<Value>(_ work: () throws(StorageError) -> Value) throws(StorageError) -> Value {
        do throws(StorageError) {
            return try work()
        } catch {
            if error.isFinal { fail(with: error) }
            throw error
        }
    }

    private func run<Value>(_ work: (Database) throws -> Value) throws(StorageError) -> Value {
        if let failure { throw failure }
        guard let database else { throw .closed(file: path) }
        do {
            return try work(database)
        } catch {
            let ours = explained(error)
            if ours.isFinal { fail(with: ours) }
            throw ours
        }
    }

    private func explained(_ error: any Error) -> StorageError {
        let code = (error as? SQLiteError)?.code
        let mayLackSpace = code == SQLiteError.writeFailed || code == SQLITE_CANTOPEN
        return mayLackSpace && isSpaceUsedUp ? .diskFull(file: path) : .from(error, file: path)
    }

    private static let probeBytes: UInt64 = 1 << 20

    /// SQLite takes only a write's ENOSPC for a full disk. That no quota was left for a write, or no inode for the WAL, is found
    /// out by asking for space. Either has left nothing, as on any full disk.
    private var isSpaceUsedUp: Bool {
        let probe = path + ".probe"
        defer { try? PrivateFile.discard(probe) }
        do throws(FileError) {
            try PrivateFile.allocate(probe, byteCount: Self.probeBytes)
            return false
        } catch {
            return error.isDiskFull
        }
    }
}
