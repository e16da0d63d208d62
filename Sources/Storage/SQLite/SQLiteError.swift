import CSQLite

/// SQLite's extended result code and message. The message never contains a bound value.
struct SQLiteError: Error {
    let code: CInt
    let message: String
    /// True if the kernel reported a full disk or an exceeded quota.
    var lacksSpace: Bool = false

    // Macros that Swift does not import.
    static let writeFailed: CInt = SQLITE_IOERR | 3 << 8
    static let syncFailed: CInt = SQLITE_IOERR | 4 << 8
    static let truncateFailed: CInt = SQLITE_IOERR | 6 << 8
}
