import Raft

/// Tracks the size of the log without keeping the size of each entry. It marks an entry after every `stepBytes`.
struct LogSizeMarks {
    static let stepBytes: Int = 1 << 20

    /// Ascending. The entries after one mark, through the next, have at least `stepBytes` of payload.
    private var marks: [LogIndex] = []
    private var bytesSinceMark: Int = 0

    mutating func add(_ entry: Entry) {
        bytesSinceMark += entry.payload.count
        guard bytesSinceMark >= Self.stepBytes else { return }
        marks.append(entry.index)
        bytesSinceMark = 0
    }

    /// Forgets the entries from this index on.
    mutating func truncate(from first: LogIndex) {
        marks.removeAll { $0 >= first }
        bytesSinceMark = 0
    }

    /// Forgets the entries through this index.
    mutating func compact(through last: LogIndex) { marks.removeAll { $0 <= last } }

    /// The newest marked entry that has at least this many bytes after it. Nil if the log is too small.
    func index(followedBy byteCount: Int) -> LogIndex? {
        let stepsRoundedUp: Int = (byteCount + Self.stepBytes - 1) / Self.stepBytes
        return marks.dropLast(stepsRoundedUp).last
    }
}
