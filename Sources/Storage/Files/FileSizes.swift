import EventLoop

/// File sizes and free space, in bytes.
package enum FileSizes {
    /// Returns the size of a database including its WAL, or zero if it does not exist.
    package static func bytes(ofDatabase path: String) -> UInt64 {
        ["", "-wal"].reduce(0) { $0 + ((try? FileFacts(of: path + $1).byteCount) ?? 0) }
    }

    /// Returns the space available to this process on the file's file system, or nil if it cannot be determined.
    package static func free(besides path: String) -> UInt64? { (try? FileSystemSpace(of: path))?.available }
}
