import CSQLite
import Glibc

/// Owns one connection to an SQLite file, and the statements that were compiled for it. One thread at a time uses it.
@safe package final class Database {
    /// The maximum number of cached statements. A store uses fewer than half as many.
    static let keptStatementsMax = 256

    /// Disables memory statistics, for which SQLite would take a global lock at each allocation.
    private static let configured = credence_sqlite_keep_no_statistics()

    private var handle: OpaquePointer?
    private(set) var keptStatements: [String: Statement] = [:]
    private var isInTransaction = false
    /// The length of the WAL after the last commit, in pages.
    private(set) var walPageCount = 0

    /// - Parameter path: The path of an existing file, or a URI that begins with `file:`.
    package init(path: String, isReadOnly: Bool) throws {
        _ = Self.configured
        let access = isReadOnly ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE
        let flags = access | SQLITE_OPEN_URI | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_EXRESCODE
        try check(unsafe sqlite3_open_v2(path, &handle, flags, nil))
        // This hook replaces SQLite's automatic checkpoint, which ignores every error (https://www.sqlite.org/c3ref/wal_hook.html).
        // The reference is not retained: the connection is closed before this object is released.
        unsafe sqlite3_wal_hook(
            handle,
            { context, _, _, pageCount in
                guard let context = unsafe context else { return SQLITE_OK }
                let database = unsafe Unmanaged<Database>.fromOpaque(context).takeUnretainedValue()
                database.walPageCount = Int(pageCount)
                return SQLITE_OK
            }, Unmanaged.passUnretained(self).toOpaque())
    }

    deinit {
        keptStatements = [:]
        unsafe sqlite3_close_v2(handle)
    }

    func close() throws {
        keptStatements = [:]
        try check(unsafe sqlite3_close(handle))
        unsafe handle = nil
    }

    /// Executes any number of statements without parameters. They are not cached, so use this for rare operations.
    func executeScript(_ sql: String) throws {
        try checkTransaction()
        try check(unsafe sqlite3_exec(handle, sql, nil, nil, nil))
    }

    package func execute(_ sql: String, _ values: [SQLValue] = []) throws {
        let cursor = try cursor(sql, values)
        while try cursor.advance() {}
    }

    package func firstRow(_ sql: String, _ values: [SQLValue] = []) throws -> Row? { try cursor(sql, values).next() }

    func rows(_ sql: String, _ values: [SQLValue] = []) throws -> [Row] {
        let cursor = try cursor(sql, values)
        var rows: [Row] = []
        while let row = try cursor.next() { rows.append(row) }
        return rows
    }

    /// Returns a cursor over the rows of one statement. The cursor has exclusive use of the statement for its lifetime.
    func cursor(_ sql: String, _ values: [SQLValue] = []) throws -> Cursor {
        let statement = try takeStatement(sql)
        let cursor = Cursor(of: statement, in: self)
        try check(statement.bind(values))
        return cursor
    }

    /// Returns a cursor for executing a statement many times with a single cache lookup.
    func repeated(_ sql: String) throws -> Cursor { Cursor(of: try takeStatement(sql), in: self) }

    private func takeStatement(_ sql: String) throws -> Statement {
        try checkTransaction()
        return try keptStatements.removeValue(forKey: sql) ?? compile(sql)
    }

    /// Ignores case, as SQL statements do, so that one flipped bit in a table's name cannot hide its rows.
    func tableExists(_ name: String) throws -> Bool {
        let sql = "SELECT 1 FROM sqlite_master WHERE type = 'table' AND name = ? COLLATE NOCASE"
        return try firstRow(sql, [.string(name)]) != nil
    }

    /// How many rows the last statement changed.
    var changedRowCount: Int { Int(unsafe sqlite3_changes64(handle)) }

    /// Runs `work` atomically. All of its reads see the same snapshot.
    func transaction(writes: Bool, _ work: () throws -> Void) throws {
        try execute(writes ? "BEGIN IMMEDIATE" : "BEGIN")
        isInTransaction = true
        defer { isInTransaction = false }
        do {
            try work()
            try execute("COMMIT")
        } catch {
            try? execute("ROLLBACK")
            throw error
        }
    }

    /// Copies the WAL into the database file, as far as readers allow.
    func checkpoint() throws {
        walPageCount = 0
        _ = try firstRow("PRAGMA wal_checkpoint(PASSIVE)")
    }

    /// Whether the WAL file remains when the connection is closed.
    func setPersistsWAL(_ persists: Bool) {
        var flag: CInt = persists ? 1 : 0
        unsafe sqlite3_file_control(handle, "main", SQLITE_FCNTL_PERSIST_WAL, &flag)
    }

    /// Returns the database in its file format.
    func serialized() throws -> [UInt8] {
        var count: sqlite3_int64 = 0
        guard let start = unsafe sqlite3_serialize(handle, "main", &count, 0) else {
            throw SQLiteError(code: SQLITE_NOMEM, message: "out of memory")
        }
        defer { unsafe sqlite3_free(start) }
        return unsafe Array(UnsafeBufferPointer(start: start, count: Int(count)))
    }

    /// Syncs the WAL, as a commit does with `synchronous=FULL`. Requires WAL mode, and that the file has been read.
    func syncWriteAheadLog() throws {
        let file = unsafe file(SQLITE_FCNTL_JOURNAL_POINTER)
        let code = unsafe file?.pointee.pMethods?.pointee.xSync(file, SQLITE_SYNC_NORMAL) ?? SQLITE_IOERR
        guard code == SQLITE_OK else { throw failure(code, unsafe String(cString: sqlite3_errstr(code))) }
    }

    /// - Parameter which: `SQLITE_FCNTL_FILE_POINTER` for the database, or `SQLITE_FCNTL_JOURNAL_POINTER` for its WAL.
    private func file(_ which: CInt) -> UnsafeMutablePointer<sqlite3_file>? {
        var file: UnsafeMutablePointer<sqlite3_file>?
        unsafe sqlite3_file_control(handle, "main", which, &file)
        return unsafe file
    }

    /// Builds the error for a result code. After a failed sync, it also disables the checkpoint at closing.
    private func failure(_ code: CInt, _ message: String) -> SQLiteError {
        guard code == SQLiteError.syncFailed || code == SQLiteError.truncateFailed else {
            return SQLiteError(code: code, message: message)
        }
        // The WAL may have lost pages, which a checkpoint would copy without noticing. The next open verifies their
        // checksums.
        if code == SQLiteError.syncFailed { _ = unsafe credence_sqlite_close_without_checkpoint(handle) }
        let errnos: [CInt] = [SQLITE_FCNTL_FILE_POINTER, SQLITE_FCNTL_JOURNAL_POINTER].map(lastErrno).filter { $0 != 0 }
        let lacksSpace = !errnos.isEmpty && errnos.allSatisfy { $0 == ENOSPC || $0 == EDQUOT }
        return SQLiteError(code: code, message: message, lacksSpace: lacksSpace)
    }

    private func lastErrno(of which: CInt) -> CInt {
        var number: CInt = 0
        let file = unsafe file(which)
        _ = unsafe file?.pointee.pMethods?.pointee.xFileControl?(file, SQLITE_FCNTL_LAST_ERRNO, &number)
        return number
    }

    /// Some errors, such as a full disk, abort the transaction. A caller that continued would write outside of it.
    func checkTransaction() throws {
        guard isInTransaction, unsafe sqlite3_get_autocommit(handle) != 0 else { return }
        throw SQLiteError(code: SQLITE_ABORT, message: "an earlier error aborted the transaction")
    }

    private func compile(_ sql: String) throws -> Statement {
        var compiled: OpaquePointer?
        try check(unsafe sqlite3_prepare_v2(handle, sql, -1, &compiled, nil))
        return unsafe Statement(owning: compiled, sql: sql)
    }

    /// Returns the statement of a released cursor to the cache.
    func takeBack(_ statement: Statement) {
        statement.reset()
        guard keptStatements.count < Self.keptStatementsMax, !statement.isPragma else { return }
        keptStatements[statement.sql] = statement
    }

    func check(_ code: CInt) throws {
        guard code != SQLITE_OK else { return }
        throw failure(code, unsafe String(cString: sqlite3_errmsg(handle)))
    }
}
