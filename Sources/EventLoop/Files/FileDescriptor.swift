internal import Glibc

/// An open file that closes itself.
package struct FileDescriptor: ~Copyable, Sendable {
    package let number: Int32

    package init(owning number: Int32) {
        self.number = number
    }

    /// `mode` is what a created file gets, less the umask.
    static func open(_ path: String, _ flags: Int32, mode: UInt32 = 0) throws(FileError) -> FileDescriptor {
        guard !path.utf8.contains(0) else { throw .notFound(path: path) }
        let number = unsafe Glibc.open(path, flags | O_CLOEXEC, mode)
        guard number >= 0 else { throw .from(errno: errno, operation: "open", path: path) }
        return FileDescriptor(owning: number)
    }

    deinit {
        _ = close(number)
    }

    /// Hands the duty to close it to the caller.
    consuming func release() -> Int32 {
        let number = number
        discard self
        return number
    }

    /// Everything from the current position on, at most `bytesMax` bytes.
    func readAll(bytesMax: Int, path: String) throws(FileError) -> [UInt8] {
        var bytes: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: min(max(bytesMax, 1), 64 * 1024))
        while true {
            let count = unsafe Glibc.read(number, &chunk, chunk.count)
            if count == 0 { return bytes }
            if count < 0 {
                if errno == EINTR { continue }
                throw .from(errno: errno, operation: "read", path: path)
            }
            guard bytes.count + count <= bytesMax else { throw .tooLarge(path: path, bytesMax: bytesMax) }
            bytes += chunk[..<count]
        }
    }

    /// Up to `countMax` bytes from `offset` on; fewer at the end.
    func read(from offset: UInt64, countMax: Int, path: String) throws(FileError) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: countMax)
        var filled = 0
        while filled < countMax {
            let place = off_t(clamping: offset + UInt64(filled))
            let count = unsafe bytes[filled...].withUnsafeMutableBytes { unsafe pread(number, $0.baseAddress, $0.count, place) }
            if count == 0 { break }
            if count < 0 {
                if errno == EINTR { continue }
                throw .from(errno: errno, operation: "read", path: path)
            }
            filled += count
        }
        bytes.removeSubrange(filled...)
        return bytes
    }

    func writeAll(_ bytes: borrowing Span<UInt8>, at offset: UInt64 = 0, path: String) throws(FileError) {
        var written = 0
        while written < bytes.count {
            let rest = bytes.extracting(written..<bytes.count)
            let count = unsafe rest.withUnsafeBufferPointer { unsafe pwrite(number, $0.baseAddress, $0.count, off_t(offset) + written) }
            if count < 0 {
                if errno == EINTR { continue }
                throw .from(errno: errno, operation: "write", path: path)
            }
            written += count
        }
    }

    /// After a failure the kernel may have dropped the data: the caller must not try again and
    /// believe the second answer (fsync(2), Linux).
    func synchronize(path: String) throws(FileError) {
        guard fsync(number) == 0 else { throw .from(errno: errno, operation: "sync", path: path) }
    }
}
