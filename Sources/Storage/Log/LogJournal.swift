import EventLoop
import Raft

/// Stores the entries that were appended to the log since the ack mark was written (docs/consensus.md §2). One sync of
/// this file replaces two syncs, of the log and then of the mark.
///
/// Each record is written twice, in separate blocks. After a power failure, one intact copy is enough to restore its
/// entries, so a record never acknowledges entries that are stored nowhere. One damaged copy cannot make an
/// acknowledged record look like an incomplete write.
///
/// The file is preallocated, and writing restarts at its beginning after each mark.
final class LogJournal {
    static let fileBytes = 1 << 20
    static let blockBytes = 4_096
    /// A larger batch uses the log and the mark instead. The journal would write it two more times and soon fill up.
    static let recordBytesMax = 64 << 10

    private let path: String
    private let file: OverwrittenFile
    /// Where the next record goes.
    private var end = 0

    /// Returns nil if there is no journal and no space to create one. The log then works without it.
    ///
    /// - Parameter isNew: True for a new log. An existing file then belongs to another log and is removed.
    static func open(path: String, isNew: Bool, isSpaceShort: Bool) throws(StorageError) -> LogJournal? {
        do throws(StorageError) {
            return try onDisk(path) {
                if isNew, PrivateFile.exists(path) { try PrivateFile.remove(path) }
                if PrivateFile.exists(path) { return LogJournal(path: path, file: try OverwrittenFile(path)) }
                guard !isSpaceShort else { return nil }
                return LogJournal(path: path, file: try make(at: path))
            }
        } catch {
            guard case .diskFull = error, !PrivateFile.exists(path) else { throw error }
            return nil
        }
    }

    private static func make(at path: String) throws(FileError) -> OverwrittenFile {
        let temporary = PrivateFile.temporary(of: path)
        defer { try? PrivateFile.discard(temporary) }
        try PrivateFile.createEmpty(temporary)
        try OverwrittenFile(temporary).erase(pieces: fileBytes / blockBytes, of: blockBytes)
        try PrivateFile.move(temporary, to: path)
        return try OverwrittenFile(path)
    }

    private init(path: String, file: OverwrittenFile) {
        self.path = path
        self.file = file
    }

    /// Returns the records that have an intact copy and belong to the newest mark at or after `sequence`, oldest first.
    /// That mark is later than `sequence` if the mark file has lost a write.
    func records(sinceMark sequence: UInt64) throws(StorageError) -> [JournalRecord] {
        var newest = sequence
        var found = [JournalRecord]()
        let bytes = try onDisk(path) { try RedundantBlocks(of: file, byteCount: Self.fileBytes).bytes }
        for offset in stride(from: 0, to: Self.fileBytes, by: Self.blockBytes) {
            guard let record = Self.record(startingAt: bytes[offset...]), record.markSequence >= newest else {
                continue
            }
            if record.markSequence > newest {
                newest = record.markSequence
                found = []
            }
            found.append(record)
        }
        return found.sorted { $0.mark.position.index < $1.mark.position.index }
    }

    private static func record(startingAt bytes: ArraySlice<UInt8>) -> JournalRecord? {
        guard let length = JournalRecord.length(announcedBy: bytes), length <= recordBytesMax else { return nil }
        return JournalRecord(decoding: Array(bytes.prefix(length)))
    }

    /// The record is durable when this returns true. Writes nothing and returns false if the record does not fit.
    func append(_ record: JournalRecord) throws(StorageError) -> Bool {
        let length = record.byteCount
        let padding = (Self.blockBytes - length % Self.blockBytes) % Self.blockBytes
        let bothCopiesFit = end + 2 * (length + padding) <= Self.fileBytes
        guard length <= Self.recordBytesMax, bothCopiesFit else { return false }
        var copy: [UInt8] = []
        copy.reserveCapacity(length + padding)
        record.encode(into: &copy)
        copy += repeatElement(0, count: padding)
        try onDisk(path) { try file.write(copy + copy, at: UInt64(end)) }
        end += 2 * copy.count
        return true
    }

    /// Call this once a new mark is durable.
    func beginAnew() { end = 0 }

    func erase() throws(StorageError) {
        try onDisk(path) { try file.erase(pieces: Self.fileBytes / Self.blockBytes, of: Self.blockBytes) }
    }
}
