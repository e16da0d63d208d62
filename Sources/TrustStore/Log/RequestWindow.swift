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
    private var newestPage: [RequestRecord] = []
    private var newestPageNumber: UInt64 = 0
    /// Outcomes up to this index are evicted. They may still be in the oldest page, and are ignored.
    private var forgottenThrough = LogIndex.zero
    /// True for a copy that `forReaders` made. It cannot look up a request by its ID alone.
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
        // The first attempt follows the proposal, and is within the window that ends at `index`.
        let windowStart: UInt64 = index.rawValue - min(index.rawValue, StateLimits.requestWindowEntries)
        let searchStart: UInt64 = max(command.proposedAfter.rawValue, windowStart)
        let lastPage: UInt64 = index.rawValue / Self.entriesPerPage
        let firstPage: UInt64 = min(searchStart / Self.entriesPerPage, lastPage)
        for number in (firstPage...lastPage).reversed() {
            let record = page(number)?.first { $0.requestID == command.requestID && $0.index > forgottenThrough }
            if let record { return record }
        }
        return nil
    }

    subscript(requestID: RequestID) -> RequestRecord? {
        precondition(!isForReaders, "a state for readers would take a repeated request for a new one")
        guard let index = indexes[requestID] else { return nil }
        return page(index.rawValue / Self.entriesPerPage)?.first { $0.index == index }
    }

    private func page(_ number: UInt64) -> [RequestRecord]? { number == newestPageNumber ? newestPage : pages[number] }

    /// Accepts records in any order, because rows are loaded in any order.
    mutating func insert(_ record: RequestRecord) {
        indexes.put(record.index, for: record.requestID)
        let number = record.index.rawValue / Self.entriesPerPage
        func insert(into page: inout [RequestRecord]) {
            if let predecessor: Int = page.indices.last(where: { page[$0].index < record.index }) {
                page.insert(record, at: predecessor + 1)
            } else {
                page.insert(record, at: 0)
            }
        }

        if number < newestPageNumber {
            pages.updateValue(forKey: number, default: [], with: insert)
            return
        }
        if number > newestPageNumber { beginPage(number) }
        insert(into: &newestPage)
    }

    private mutating func beginPage(_ number: UInt64) {
        if !newestPage.isEmpty { pages[newestPageNumber] = newestPage }
        newestPageNumber = number
        newestPage = []
        newestPage.reserveCapacity(Int(Self.entriesPerPage))
    }

    /// Evicts the outcomes that leave the window when `index` is applied after `previous`. That is usually one outcome.
    /// It may be many after a run of log entries that are not commands.
    ///
    /// - Returns: The evicted indexes in ascending order.
    mutating func evict(applying index: LogIndex, after previous: LogIndex) -> [LogIndex] {
        let width = StateLimits.requestWindowEntries
        guard index.rawValue > width else { return [] }
        // The window of `previous` began at `first`. No command lies between `previous` and `index`.
        let first: UInt64 = previous.rawValue > width ? previous.rawValue - width + 1 : 1
        let last: UInt64 = min(index.rawValue - width, previous.rawValue)
        guard first <= last else { return [] }

        let pageNumbers: ClosedRange<UInt64> = (first / Self.entriesPerPage)...(last / Self.entriesPerPage)
        var evicted: [LogIndex] = []
        // Walk the range of page numbers or the existing pages, whichever is shorter.
        if pageNumbers.count <= pages.count {
            for number in pageNumbers { forget(inPage: number, through: LogIndex(last), addingTo: &evicted) }
        } else {
            for number in pages.keys.sorted() + [newestPageNumber] where number <= pageNumbers.upperBound {
                forget(inPage: number, through: LogIndex(last), addingTo: &evicted)
            }
        }
        forgottenThrough = LogIndex(last)
        return evicted
    }

    /// Evicts a page's outcomes up to `last`. The page itself is removed only once all of its outcomes are evicted.
    private mutating func forget(inPage number: UInt64, through last: LogIndex, addingTo evicted: inout [LogIndex]) {
        guard let page = page(number) else { return }
        for position in page.indices where page[position].index > forgottenThrough {
            guard page[position].index <= last else { return }
            indexes.remove(page[position].requestID)
            evicted.append(page[position].index)
        }
        if number == newestPageNumber {
            newestPage = []
        } else {
            pages[number] = nil
        }
    }
}

extension RequestWindow: Equatable {
    /// Ignores evicted outcomes, because a state that was loaded from disk does not have them.
    static func == (left: RequestWindow, right: RequestWindow) -> Bool {
        left.isForReaders == right.isForReaders && left.indexes == right.indexes && left.records == right.records
    }

    private var records: [RequestRecord] {
        let olderRecords: [RequestRecord] = pages.sorted { $0.key < $1.key }.flatMap(\.value)
        return (olderRecords + newestPage).filter { $0.index > forgottenThrough }
    }
}

/// The row key of a stored outcome is the index of its log entry. It has a fixed width, so that rows sort in log order.
package enum RequestRowKey {
    package static func text(_ index: LogIndex) -> String { Hex.digits(index.rawValue) }
    package static func index(_ key: Span<UInt8>) -> LogIndex? { Hex.number(ofLowerDigits: key).map { LogIndex($0) } }
}
