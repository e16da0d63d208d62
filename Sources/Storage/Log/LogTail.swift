import Raft

/// The end of the log: its last entry's position and chain, or the start values of an empty log.
struct LogTail: Sendable, Equatable {
    var position = LogPosition.zero
    var chain = LogChain.start
}

/// The position and configuration that precede the first entry of the log.
struct StoredBase: Sendable, Equatable {
    var tail = LogTail()
    var configuration = Configuration.empty
}

extension LogTail {
    mutating func advance(past entry: Entry) throws(StorageError) {
        guard entry.index == position.index.next, entry.term >= position.term else {
            throw .outOfOrder(expected: position.index.next, found: entry.index)
        }
        self = LogTail(position: entry.position, chain: LogChain.link(entry, after: chain))
    }
}
