import Raft

/// The log's newest entries while only the journal has them on disk (docs/consensus.md §2). A transaction costs about the same for
/// five entries as for fifty, and those of a stream come five at a time.
struct LogBacklog {
    /// The space for them is owed, so this is a small part of the least reserve that vouches for it.
    static let bytesMax = 64 << 10

    private(set) var rows: [(entry: Entry, chain: [UInt8])] = []
    private(set) var byteCount = 0

    /// All of them, and then the log's new tail; or none, when they would be too many.
    mutating func take(_ entries: [Entry], after tail: LogTail) throws(StorageError) -> LogTail? {
        let total = entries.reduce(byteCount) { $0 + $1.payload.count + LogSchema.rowBytes }
        guard total <= Self.bytesMax else { return nil }
        var tail = tail
        rows += try entries.map { (entry) throws(StorageError) in
            try tail.advance(past: entry)
            return (entry, tail.chain)
        }
        byteCount = total
        return tail
    }

    func insert(into db: Database) throws {
        let insertion = try db.repeated(LogSchema.insertion)
        for (entry, chain) in rows { try insertion.execute(LogSchema.values(entry, chain: chain)) }
    }
}
