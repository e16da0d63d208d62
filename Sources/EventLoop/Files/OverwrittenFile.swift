internal import Glibc

/// A preallocated file that is kept open and overwritten in place.
package final class OverwrittenFile {
    private let path: String
    private let file: FileDescriptor

    package init(_ path: String) throws(FileError) {
        self.path = path
        file = try FileDescriptor.open(path, O_RDWR)
    }

    /// Unlike `stat`, this does not read the modification time. From Linux 6.13, that would make the next write update
    /// the inode, which a sync then has to store too.
    package func byteCount() throws(FileError) -> UInt64 {
        let end: off_t = lseek(file.number, 0, SEEK_END)
        guard end >= 0 else { throw .from(errno: errno, operation: "seek", path: path) }
        return UInt64(end)
    }

    /// The data is durable when this returns.
    package func write(_ bytes: [UInt8], at offset: UInt64) throws(FileError) {
        try file.writeAll(bytes.span, at: offset, path: path)
        try FileError.check("sync", path, fdatasync(file.number))
    }

    /// Overwrites the first `count` pieces with zeros. They are durable when this returns.
    package func erase(pieces count: Int, of pieceBytes: Int) throws(FileError) {
        let zeros = [UInt8](repeating: 0, count: pieceBytes)
        for piece in 0..<count { try file.writeAll(zeros.span, at: UInt64(piece * pieceBytes), path: path) }
        try FileError.check("sync", path, fdatasync(file.number))
    }

    /// Returns fewer than `countMax` bytes at the end of the file.
    package func read(from offset: UInt64, countMax: Int) throws(FileError) -> [UInt8] {
        try file.read(from: offset, countMax: countMax, path: path)
    }
}
