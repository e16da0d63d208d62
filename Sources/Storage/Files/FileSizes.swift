import EventLoop

/// File sizes and free space, in bytes.
package enum FileSizes {
    /// Returns the size of a database including its WAL, or zero if it does not exist.
    package static func bytes(ofDatabase path: String) -> UInt64 {
        bytes(ofFile: path) + bytes(ofFile: path + "-wal")
    }

    /// Returns the size of the pages that a database uses, without free pages and the spare room of its WAL.
    package static func usedBytes(ofDatabase path: String) throws(StorageError) -> UInt64 {
        let sql: String =
            "SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size"
        return try SQLiteFile.reading(path: path) { try $0.firstRow(sql)?.counter(0) ?? 0 }
    }

    private static func bytes(ofFile path: String) -> UInt64 { (try? FileFacts(of: path).byteCount) ?? 0 }

    /// Returns the space available to this process on the file's file system, or nil if it cannot be determined.
    package static func free(besides path: String) -> UInt64? { (try? FileSystemSpace(of: path))?.available }
}
