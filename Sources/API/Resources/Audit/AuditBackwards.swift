import Bodies
import Cluster
import EventLoop
import JOSE
import Raft
import TrustStore

/// Serves `GET /1.0/audit?before=`, which lists the newest entries first. The audit log itself is read forwards, one
/// window at a time.
struct AuditBackwards {
    private let query: AuditQuery
    private let gaps: AuditGaps
    private let exchange: Exchange
    /// The entries before this index have not been scanned yet.
    private var end: LogIndex
    private var items: [(index: LogIndex, body: Body<AuditEntryFields>)] = []
    private var scanned = 0
    private var isAtBeginning = false

    /// - Parameter before: nil starts at the newest entry.
    init(_ query: AuditQuery, before: LogIndex?, gaps: AuditGaps, _ exchange: Exchange) {
        self.query = query
        self.gaps = gaps
        self.exchange = exchange
        end = min(before ?? .max, exchange.view.index.next)
    }

    consuming func read() async throws -> Body<AuditPageFields> {
        var search = AuditTimeSearch(query, in: exchange.state)
        while items.count < query.limit, !isAtBeginning, scanned < AuditQuery.scannedMax {
            if end > LogIndex(1) {
                end = try await search.skip(from: end.previous, to: LogIndex(1), on: exchange.member).next
            }
            try await readWindow()
        }

        var page = Body<AuditPageFields>()
        page.entries = items.prefix(query.limit).map(\.body)
        page.nextBefore = nextBefore.map { Int64(clamping: $0.rawValue) }
        return page
    }

    /// The cursor for the next page, or nil on the last page.
    private var nextBefore: LogIndex? {
        // Entries beyond the limit go on the next page.
        if items.count > query.limit { return items[query.limit - 1].index }
        return isAtBeginning ? nil : end
    }

    /// Reads the entries just before `end`, and moves `end` back past them and past any gap in the audit log.
    private mutating func readWindow() async throws {
        // A filter may omit most entries, so it reads the largest window.
        let size = UInt64(query.isFilter ? AuditQuery.limitMax : query.limit)
        guard end.rawValue > 1 else {
            isAtBeginning = true
            return
        }
        let last = LogIndex(end.rawValue - 1)
        if let indexed = try await IndexedAuditRead(query, in: LogIndex(1)...last, exchange) {
            items += indexed.items
            scanned += indexed.scanned
            return moveEnd(to: indexed.reached)
        }
        var start = LogIndex(last.rawValue - min(last.rawValue, size))
        if query.subject != nil { start = max(start, await exchange.member.lastIndexedAuditEntry(before: last)) }
        let records = try await exchange.member.auditRecords(in: start.next...last, useReports: query.useReports)
        items += try await AuditPage.shown(records, query, exchange, exchange.view.state).reversed()
        scanned += start.distance(to: last)
        moveEnd(to: start.next)
    }

    private mutating func moveEnd(to oldestScanned: LogIndex) {
        end = gaps.range(containing: oldestScanned.previous)?.lowerBound ?? oldestScanned
        isAtBeginning = end <= LogIndex(1)
    }
}
