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
        let start = LogIndex(last.rawValue - min(last.rawValue, size))
        var after = start
        var records: [AuditRecord] = []
        while after < last {
            let run: AuditRun? = try await exchange.member.auditRun(
                after: after, through: last, countMax: Int(size), bytesMax: AuditQuery.bytesMax)
            guard let run, let newest = run.records.last?.entry.index else { break }
            records += run.records
            after = newest
        }
        scanned += Int(size)
        end = gaps.range(containing: start)?.lowerBound ?? start.next
        isAtBeginning = end <= LogIndex(1)
        items += try await AuditPage.shown(records, query, exchange, exchange.view.state).reversed()
    }
}
