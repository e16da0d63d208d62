internal import CSQLite

/// Describes the SQLite library that this process has loaded.
package enum SQLiteLibrary {
    package static var version: String { unsafe String(cString: sqlite3_libversion()) }
}
