import GRDB
internal import GRDBSQLite

/// For the rows that each change writes. `StatementArguments` boxes each value and copies it twice, which takes as long
/// as SQLite takes to store the row.
extension Statement {
    enum Value {
        case integer(UInt64)
        /// UTF-8.
        case text([UInt8])
        case blob([UInt8])
        case null
    }

    /// - Parameter values: one for each parameter.
    func write(_ values: [Value]) throws {
        // It would repeat the error of the step, which is thrown below.
        defer { _ = unsafe sqlite3_reset(sqliteStatement) }
        for (position, value) in values.enumerated() { try check(bind(value, to: CInt(position + 1)), is: SQLITE_OK) }
        try check(unsafe sqlite3_step(sqliteStatement), is: SQLITE_DONE)
    }

    private func bind(_ value: Value, to parameter: CInt) -> CInt {
        // SQLITE_TRANSIENT, a macro that Swift does not import: SQLite copies the bytes.
        let copied = unsafe unsafeBitCast(-1, to: sqlite3_destructor_type.self)
        switch value {
        case .integer(let number): return unsafe sqlite3_bind_int64(sqliteStatement, parameter, Int64(number))
        case .text(let bytes):
            return unsafe sqlite3_bind_text(sqliteStatement, parameter, bytes, CInt(bytes.count), copied)
        case .blob(let bytes):
            return unsafe sqlite3_bind_blob(sqliteStatement, parameter, bytes, CInt(bytes.count), copied)
        case .null: return unsafe sqlite3_bind_null(sqliteStatement, parameter)
        }
    }

    private func check(_ code: CInt, is wanted: CInt) throws {
        guard code != wanted else { return }
        let message = unsafe String(cString: sqlite3_errmsg(sqlite3_db_handle(sqliteStatement)))
        throw DatabaseError(resultCode: ResultCode(rawValue: code), message: message)
    }
}
