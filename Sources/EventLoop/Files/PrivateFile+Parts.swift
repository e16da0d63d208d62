internal import Glibc

/// Operations on files that are too large to hold in memory.
extension PrivateFile {
    private static let copyPieceBytes: UInt64 = 1 << 20
    private static let fillPieceBytes: Int = 64 << 10

    /// Creates an empty file if none exists. Use this before calling a library that would create it readable by others.
    package static func createEmpty(_ path: String) throws(FileError) {
        _ = try FileDescriptor.open(path, O_WRONLY | O_CREAT, mode: 0o600)
    }

    /// Reads `countMax` bytes from `offset`, or fewer at the end of the file.
    package static func read(_ path: String, from offset: UInt64, countMax: Int) throws(FileError) -> [UInt8] {
        try FileDescriptor.open(path, O_RDONLY).read(from: offset, countMax: countMax, path: path)
    }

    /// Writes at `offset`, which must be the end of the file. The data is durable only after `synchronize`.
    package static func append(_ bytes: [UInt8], to path: String, at offset: UInt64) throws(FileError) {
        try FileDescriptor.open(path, O_WRONLY | O_CREAT, mode: 0o600).writeAll(bytes.span, at: offset, path: path)
    }

    package static func synchronize(_ path: String) throws(FileError) {
        try FileDescriptor.open(path, O_RDONLY).synchronize(path: path)
    }

    /// Copies part of a file to a new file, which is durable when this returns.
    ///
    /// - Parameter each: Called with every piece, in order.
    package static func copy(
        _ path: String, from offset: UInt64, byteCount: UInt64, toNew destination: String, each: ([UInt8]) -> Void
    ) throws(FileError) {
        let target = try FileDescriptor.open(destination, O_WRONLY | O_CREAT | O_EXCL, mode: 0o600)
        var done: UInt64 = 0
        while done < byteCount {
            let piece = try read(path, from: offset + done, countMax: Int(min(copyPieceBytes, byteCount - done)))
            guard !piece.isEmpty else { throw .system(operation: "read", path: path, code: EIO) }
            each(piece)
            try target.writeAll(piece.span, at: done, path: destination)
            done += UInt64(piece.count)
        }
        try target.synchronize(path: destination)
        try synchronizeDirectory(of: destination)
    }

    /// Creates a file with disk space allocated for all of its bytes.
    package static func allocate(_ path: String, byteCount: UInt64) throws(FileError) {
        let file = try FileDescriptor.open(path, O_WRONLY | O_CREAT, mode: 0o600)
        // `posix_fallocate` returns the error number and does not set `errno`.
        let code = posix_fallocate(file.number, 0, off_t(byteCount))
        guard code == 0 else { throw .from(errno: code, operation: "allocate", path: path) }
        // If the file system cannot preallocate, glibc writes zeros instead, which ZFS compresses to nothing.
        if try FileFacts(of: path).bytesOnDisk < byteCount { try fill(path, byteCount: byteCount) }
    }

    /// Writes random data, which no file system can compress.
    package static func fill(_ path: String, byteCount: UInt64) throws(FileError) {
        var random = SystemRandomNumberGenerator()
        let wordsPerPiece = fillPieceBytes / MemoryLayout<UInt64>.size
        for offset in stride(from: 0, to: byteCount, by: fillPieceBytes) {
            let words: [UInt64] = (0..<wordsPerPiece).map { _ in random.next() }
            let bytes = unsafe words.withUnsafeBytes { unsafe [UInt8]($0.prefix(Int(byteCount - offset))) }
            try append(bytes, to: path, at: offset)
        }
    }
}
