import HashTreeCollections
import Notation
package import Raft

/// The answers given within the last `StateLimits.requestWindowEntries` entries.
struct RequestWindow: Sendable {
    /// Answers of neighbouring entries lie together, and a page enters and leaves the tree whole: mostly, a state that a reader
    /// keeps costs a copy of the newest page and no more.
    private static let entriesPerPage: UInt64 = 64

    private var indexes = RequestIndexes()
    /// All but the newest. Each in the order of the log, and none empty.
    private var pages: TreeDictionary<UInt64, [RequestRecord]> = .init()
    private var newest: (number: UInt64, page: [RequestRecord]) = (0, [])
    /// Answers up to here may still lie in the oldest page, and do not count.
    private var forgottenThrough = LogIndex.zero

    private var isForReaders = false

    var count: Int { indexes.count }

    /// Without the ids, which lie all over their tables: shared with a reader, each entry would copy two of those.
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
            if let record = page(number)?.first(where: {
                $0.requestID == command.requestID && $0.index > forgottenThrough
            }) {
                return record
            }
        }
        return nil
    }

    subscript(requestID: RequestID) -> RequestRecord? {
        precondition(!isForReaders, "a state for readers would take a repeated request for a new one")
        guard let index = indexes[requestID] else { return nil }
        return page(index.rawValue / Self.entriesPerPage)?.first { $0.index == index }
    }

    private func page(_ number: UInt64) -> [RequestRecord]? { number == newest.number ? newest.page : pages[number] }

    /// In any order: rows are loaded so.
    mutating func insert(_ record: RequestRecord) {
        indexes.put(record.index, for: record.requestID)
        let number = record.index.rawValue / Self.entriesPerPage
        func insert(into page: inout [RequestRecord]) {
            page.insert(record, at: page.indices.last { page[$0].index < record.index }.map { $0 + 1 } ?? 0)
        }
        guard number >= newest.number else { return pages.updateValue(forKey: number, default: [], with: insert) }
        if number > newest.number {
            if !newest.page.isEmpty { pages[newest.number] = newest.page }
            newest = (number, [])
            newest.page.reserveCapacity(Int(Self.entriesPerPage))
        }
        insert(into: &newest.page)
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
        var leaving: [LogIndex] = []
        if span.count <= pages.count {
            for number in span { forget(inPage: number, through: LogIndex(last), &leaving) }
        } else {
            for number in pages.keys.sorted() + [newest.number] where number <= span.upperBound {
                forget(inPage: number, through: LogIndex(last), &leaving)
            }
        }
        forgottenThrough = LogIndex(last)
        return leaving
    }

    private mutating func forget(inPage number: UInt64, through last: LogIndex, _ leaving: inout [LogIndex]) {
        guard let page = page(number) else { return }
        for place in page.indices where page[place].index > forgottenThrough {
            guard page[place].index <= last else { return }
            indexes.remove(page[place].requestID)
            leaving.append(page[place].index)
        }
        if number == newest.number { newest.page = [] } else { pages[number] = nil }
    }
}

extension RequestWindow: Equatable {
    /// By the answers that count: a state that was loaded has no others.
    static func == (one: RequestWindow, other: RequestWindow) -> Bool {
        one.isForReaders == other.isForReaders && one.indexes == other.indexes && one.records == other.records
    }

    private var records: [RequestRecord] {
        (pages.sorted { $0.key < $1.key }.flatMap(\.value) + newest.page).filter { $0.index > forgottenThrough }
    }
}

/// The key of a stored answer: the index of its entry. Fixed width, so that rows lie in the order of the log.
package enum RequestRowKey {
    package static func text(_ index: LogIndex) -> String { Hex.digits(index.rawValue) }
    package static func index(_ key: Span<UInt8>) -> LogIndex? { Hex.number(ofLowerDigits: key).map { LogIndex($0) } }
}
