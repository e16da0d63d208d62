import EventLoop

/// A WAL file that is never deleted or truncated, so that it keeps its disk blocks.
///
/// Freed blocks may not be available again: on a full ext4 they go to the share that is reserved for root.
struct RetainedWAL {
    /// See https://www.sqlite.org/fileformat2.html#wal_file_format.
    private static let headerBytes = 32
    private static let pieceBytes = 1 << 20
    /// Space is allocated in steps of this fraction of the headroom, and not for every write.
    private static let stepsPerHeadroom: UInt64 = 16

    let path: String
    private var allocatedBytes: UInt64 = 0
    /// Stays open, because each write to the log needs the file's size.
    private var openFile: OverwrittenFile?

    init(ofDatabase path: String) { self.path = path + "-wal" }

    /// Whether the file has anything to keep.
    var holdsSpace: Bool {
        guard let facts = try? FileFacts(of: path) else { return false }
        return facts.byteCount > 0 || facts.bytesOnDisk > 0
    }

    /// Allocates space beyond the end of the file, so that `headroom` remains after a write of `writeBytes`.
    ///
    /// - Returns: false if the disk is full. A file system that cannot preallocate is not an error.
    mutating func allocate(headroom: UInt64, writeBytes: UInt64) -> Bool {
        guard headroom > 0 else { return true }
        if openFile == nil { openFile = try? OverwrittenFile(path) }
        guard let size: UInt64 = try? openFile?.byteCount() else { return true }
        let needed = size + writeBytes + headroom
        guard needed > allocatedBytes else { return true }
        let end = needed + headroom / Self.stepsPerHeadroom
        do throws(FileError) {
            try PrivateFile.preallocate(path, range: max(size, allocatedBytes)..<end)
        } catch {
            return !error.isDiskFull
        }
        allocatedBytes = end
        return true
    }

    mutating func close() { openFile = nil }

    /// Writes the file's content over itself and syncs it. After a failed fsync, the kernel may consider pages clean that
    /// never reached the disk, so a sync alone would prove nothing.
    func rewrite() throws(FileError) {
        let file = try OverwrittenFile(path)
        var offset: UInt64 = 0
        while true {
            let piece = try file.read(from: offset, countMax: Self.pieceBytes)
            if piece.isEmpty { return }
            try file.write(piece, at: offset)
            offset += UInt64(piece.count)
        }
    }

    /// Erases the header, so that SQLite treats the file as empty. All frames must be durable in the database, and the
    /// connection must be closed without another write.
    func invalidate() throws(FileError) {
        try OverwrittenFile(path).erase(pieces: 1, of: Self.headerBytes)
    }
}
