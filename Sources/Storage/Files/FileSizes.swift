import EventLoop

/// File sizes and free space, in bytes.
package enum FileSizes {
    /// Returns the size of a database including its WAL, or zero if it does not exist.
    package static func bytes(ofDatabase path: String) -> UInt64 {
        bytes(ofFile: path) + bytes(ofFile: path + "-wal")
    }

    private static func bytes(ofFile path: String) -> UInt64 { (try? FileFacts(of: path).byteCount) ?? 0 }

    /// Returns the space available to this process on the file's file system, or nil if it cannot be determined.
    package static func free(besides path: String) -> UInt64? { (try? FileSystemSpace(of: path))?.available }
}
