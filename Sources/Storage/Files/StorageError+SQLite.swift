import CSQLite
import Raft

extension StorageError {
    /// Converts any error from a database operation. The message keeps SQLite's code and message, and never contains
    /// values that were bound to statements.
    static func from(_ error: any Error, file: String) -> StorageError {
        if let ours = error as? StorageError { return ours }
        guard let sqlite = error as? SQLiteError else { return .ioError(file: file, what: "\(type(of: error))") }
        if sqlite.lacksSpace {
            return sqlite.code == SQLiteError.syncFailed ? .diskFullAtSync(file: file) : .diskFull(file: file)
        }
        let what = "SQLite \(sqlite.code): \(sqlite.message)"
        // The lowest byte is the primary code.
        switch sqlite.code & 0xFF {
        case SQLITE_FULL: return .diskFull(file: file)
        case SQLITE_BUSY, SQLITE_LOCKED: return .inUse(file: file)
        case SQLITE_NOTADB: return .corrupt(file: file, index: nil, what: "it is not an SQLite database")
        // A missing table or column, or a violated constraint, means corruption, because only this code writes the
        // file.
        case SQLITE_CORRUPT, SQLITE_ERROR, SQLITE_CONSTRAINT, SQLITE_MISMATCH, SQLITE_TOOBIG:
            return .corrupt(file: file, index: nil, what: what)
        default: return .ioError(file: file, what: what)
        }
    }
}
