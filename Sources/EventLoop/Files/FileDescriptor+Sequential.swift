internal import Glibc

/// Reads and writes at the current position, which also work on pipes and devices. All calls block.
///
/// The `path` of a read or a write only names the file in an error.
extension FileDescriptor {
    /// The errors with which a pipe or a network share rejects `fsync`.
    private static let unsupportedSyncCodes: [Int32] = [EINVAL, EOPNOTSUPP, ENOSYS]

    /// Opening a named pipe waits for its writer.
    package static func openForReading(_ path: String) throws(FileError) -> FileDescriptor {
        try open(path, O_RDONLY)
    }

    /// Creates a file that only its owner can access. Fails if the name is taken, even by a symbolic link.
    package static func createNew(_ path: String) throws(FileError) -> FileDescriptor {
        try open(path, O_WRONLY | O_CREAT | O_EXCL, mode: 0o600)
    }

    /// Returns up to `countMax` bytes. The result is empty only at the end of the file.
    package func readNext(countMax: Int = 64 << 10, path: String) throws(FileError) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: countMax)
        while true {
            let count = unsafe Glibc.read(number, &bytes, countMax)
            if count >= 0 { return Array(bytes.prefix(count)) }
            try prepareRetry(after: errno, awaiting: POLLIN, operation: "read", path: path)
        }
    }

    /// Writes all of the bytes, even if the file accepts only some of them at a time.
    package func writeNext(_ bytes: [UInt8], path: String) throws(FileError) {
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = unsafe rest.withUnsafeBytes { unsafe Glibc.write(number, $0.baseAddress, $0.count) }
            if count < 0 {
                try prepareRetry(after: errno, awaiting: POLLOUT, operation: "write", path: path)
                continue
            }
            guard count > 0 else { throw .system(operation: "write", path: path, code: EIO) }
            rest = rest.dropFirst(count)
        }
    }

    /// Makes the written bytes durable, if the file supports that, and closes it. A network file system may report a
    /// failed write only now.
    package consuming func finish(path: String) throws(FileError) {
        try FileError.check("sync", path, fsync(number), allowing: Self.unsupportedSyncCodes)
        try FileError.check("close", path, close(release()))
    }

    /// Returns when a failed read or write can be repeated, and throws if it cannot.
    private func prepareRetry(after code: Int32, awaiting event: Int32, operation: String, path: String)
        throws(FileError)
    {
        switch code {
        case EINTR:
            return
        case EAGAIN:
            // The parent process may have made an inherited pipe non-blocking.
            var request = pollfd(fd: number, events: Int16(event), revents: 0)
            unsafe poll(&request, 1, -1)
        default:
            throw .from(errno: code, operation: operation, path: path)
        }
    }
}
