import EventLoop

/// What files take, and what is left beside them, in bytes.
package enum FileSizes {
    /// Of a database with what SQLite has beside it; zero for one that is not there.
    package static func bytes(ofDatabase path: String) -> UInt64 {
        ["", "-wal"].reduce(0) { $0 + ((try? FileFacts(of: path + $1).byteCount) ?? 0) }
    }

    /// For this process, where the file is. Nil when the file system does not tell.
    package static func free(besides path: String) -> UInt64? { (try? FileSystemSpace(of: path))?.available }
}
