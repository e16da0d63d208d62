import HashTreeCollections
import Notation
package import Raft

/// The outcomes of the requests in the last `StateLimits.requestWindowEntries` log entries.
struct RequestWindow: Sendable {
    /// Outcomes of adjacent entries share a page, and the tree adds and removes whole pages. When a reader retains a
    /// state, usually only the newest page has to be copied.
    private static let entriesPerPage: UInt64 = 64

    private var indexes = RequestIndexes()
    /// All pages except the newest. Each page is in log order and is not empty.
    private var pages: TreeDictionary<UInt64, [RequestRecord]> = .init()
    private var newest: (number: UInt64, page: [RequestRecord]) = (0, [])
    /// Outcomes up to this index are evicted. They may still be in the oldest page, and are ignored.
    private var forgottenThrough = LogIndex.zero

    private var isForReaders = false

    var count: Int { indexes.count }

    /// A copy without the request ID index. The IDs are spread across its tables, so sharing it with a reader would
    /// make each log entry copy two tables.
    var forReaders: RequestWindow {
        var window = self
        window.indexes = .init()
        window.isForReaders = true
        return window
    }

    /// The outcome of the command at `index`. If the command is a retry, this is the outcome of the earlier attempt.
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

    /// Accepts records in any order, because rows are loaded in any order.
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

    /// Evicts the outcomes that leave the window when `index` is applied after `previous`. That is usually one outcome.
    /// It may be many after a run of log entries that are not commands.
    ///
    /// - Returns: The evicted indexes in ascending order.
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
    /// Ignores evicted outcomes, because a state that was loaded from disk does not have them.
    static func == (one: RequestWindow, other: RequestWindow) -> Bool {
        one.isForReaders == other.isForReaders && one.indexes == other.indexes && one.records == other.records
    }

    private var records: [RequestRecord] {
        (pages.sorted { $0.key < $1.key }.flatMap(\.value) + newest.page).filter { $0.index > forgottenThrough }
    }
}

/// The row key of a stored outcome is the index of its log entry. It has a fixed width, so that rows sort in log order.
package enum RequestRowKey {
    package static func text(_ index: LogIndex) -> String { Hex.digits(index.rawValue) }
    package static func index(_ key: Span<UInt8>) -> LogIndex? { Hex.number(ofLowerDigits: key).map { LogIndex($0) } }
}
