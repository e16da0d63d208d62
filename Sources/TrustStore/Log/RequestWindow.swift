import HashTreeCollections
import Notation
package import Raft

/// The answers given within the last `StateLimits.requestWindowEntries` entries.
struct RequestWindow: Sendable, Equatable {
    /// Answers of neighbouring entries lie together: each state that a reader keeps costs a copy of the oldest and of
    /// the newest page, however many entries came since the one before.
    private static let entriesPerPage: UInt64 = 16

    private var indexes: TreeDictionary<RequestID, LogIndex> = .init()
    /// Each in the order of the log, and none empty.
    private var pages: TreeDictionary<UInt64, [RequestRecord]> = .init()

    private var isForReaders = false

    var count: Int { indexes.count }

    /// Without the ids, which lie all over their tree: shared with a reader, each entry would copy two paths through it.
    var forReaders: RequestWindow {
        var window = self
        (window.indexes, window.isForReaders) = (.init(), true)
        return window
    }

    /// The answer to the command at `index`: its own, or that of the entry since its proposal which it repeats.
    func record(of command: Command, at index: LogIndex) -> RequestRecord? {
        let oldest = index.rawValue - min(index.rawValue, StateLimits.requestWindowEntries)
        let newest = index.rawValue / Self.entriesPerPage
        let first = max(command.proposedAfter.rawValue, oldest) / Self.entriesPerPage
        for number in (min(first, newest)...newest).reversed() {
            if let record = pages[number]?.first(where: { $0.requestID == command.requestID }) { return record }
        }
        return nil
    }

    subscript(requestID: RequestID) -> RequestRecord? {
        precondition(!isForReaders, "a state for readers would take a repeated request for a new one")
        guard let index = indexes[requestID] else { return nil }
        return pages[index.rawValue / Self.entriesPerPage]?.first { $0.index == index }
    }

    /// In any order: rows are loaded so.
    mutating func insert(_ record: RequestRecord) {
        indexes[record.requestID] = record.index
        pages.updateValue(forKey: record.index.rawValue / Self.entriesPerPage, default: []) { page in
            page.insert(record, at: page.firstIndex { $0.index > record.index } ?? page.count)
        }
    }

    /// Forgets what has left the window now that `index` is being applied, the newest applied entry
    /// having been `previous`. Usually that is the one entry that left; after a stretch of entries that
    /// are no commands it may be many.
    ///
    /// - Returns: the indexes forgotten, ascending.
    mutating func evict(applying index: LogIndex, after previous: LogIndex) -> [LogIndex] {
        let width = StateLimits.requestWindowEntries
        guard index.rawValue > width else { return [] }
        let first = previous.rawValue > width ? previous.rawValue - width + 1 : 1
        let last = min(index.rawValue - width, previous.rawValue)
        guard first <= last else { return [] }
        let span = first / Self.entriesPerPage...last / Self.entriesPerPage
        let numbers = span.count < pages.count ? Array(span) : pages.keys.filter { $0 <= span.upperBound }.sorted()
        var leaving: [LogIndex] = []
        for number in numbers {
            guard var page = pages.removeValue(forKey: number) else { continue }
            while let oldest = page.first, oldest.index.rawValue <= last {
                indexes.removeValue(forKey: page.removeFirst().requestID)
                leaving.append(oldest.index)
            }
            if !page.isEmpty { pages[number] = page }
        }
        return leaving
    }
}

/// The key of a stored answer: the index of its entry. Fixed width, so that rows lie in the order of the log.
package enum RequestRowKey {
    package static func text(_ index: LogIndex) -> String { Hex.digits(index.rawValue) }
    package static func index(_ key: String) -> LogIndex? { UInt64(key, radix: 16).map { LogIndex($0) } }
}
