import Bodies
import Cluster
import Crypto
import EventLoop
import JOSE
import Notation
import Raft
import Tokens
import TrustStore

enum AuditEndpoints {
    static let all: [Endpoint] = [
        .getWaiting("/1.0/audit", listing) { (exchange) async throws in
            var query = try AuditQuery(exchange.query, now: exchange.member.time.roughSeconds)
            query.history = RoleHistory(exchange)
            try query.history?.check(query, exchange)
            if let actor = query.actor { query.otherActors = try await exchange.offLoop { actor.deletedActors(in: exchange.state) } }
            if query.history == nil { try query.resolveAddresses(in: exchange.state) }
            let gaps: AuditGaps = try await exchange.member.auditHead().gaps
            if query.history == nil { query.subject = try await query.subject?.findingCertificates(gaps: gaps, exchange) }
            var page: Body<AuditPageFields>
            if let before = query.before {
                page = try await AuditBackwards(query, before: before, gaps: gaps, exchange).read()
            } else {
                page = try await AuditPage(query, gaps: gaps, exchange).read()
            }
            page.missing = describe(gaps)
            return .sync(page.json)
        },
        .getWaiting("/1.0/audit/head", EndpointDocument(
            id: "getAuditHead", tag: .audit, access: .admin, role: .audit, availability: .onVerifierSocket, result: AuditHeadFields.schema,
            summary: "Get the first and last positions of this member's audit log")) {
            (exchange) async throws in
            let head: AuditHead = try await exchange.member.auditHead()
            var body = Body<AuditHeadFields>()
            body.index = Int64(clamping: head.end.position.index.rawValue)
            body.term = Int64(clamping: head.end.position.term.rawValue)
            body.chain = Hex.encode(head.end.chain)
            body.fromIndex = Int64(clamping: head.fromIndex.rawValue)
            body.archivedThrough = Int64(clamping: head.archivedThrough.rawValue)
            body.trouble = head.trouble
            if head.unstoredCount > 0 { body.unstored = Int64(head.unstoredCount) }
            body.refusedCalls = Int64(clamping: exchange.settings.counters.refusedCallsCount)
            body.missing = describe(head.gaps)
            body.mac = exchange.member.exportMAC(of: head.end.chain).map { Hex.encode($0) }
            return .sync(body.json)
        },
    ]

    private static let listing = EndpointDocument(
        id: "listAuditEntries", tag: .audit, access: .admin, role: RoleHistory.requirement, availability: .onVerifierSocket, result: AuditPageFields.schema,
        summary: "List audit log entries, oldest first (newest first with before). The response has entries and next_after, the cursor for the next page (null on the last page). "
            + "through is the last entry scanned, and base is the position that precedes the first entry scanned. A role without the audit permission sees only the entries about its own subjects",
        query: EndpointDocument.Parameter.audit)

    private static func describe(_ gaps: AuditGaps) -> [Body<AuditGapFields>]? {
        guard !gaps.isEmpty else { return nil }
        return gaps.ranges.map { range in
            Body {
                $0.first = Int64(clamping: range.lowerBound.rawValue)
                $0.last = Int64(clamping: range.upperBound.rawValue)
            }
        }
    }
}

/// One answer to `GET /1.0/audit`, put together from as many reads as its bounds allow.
struct AuditPage {
    private let query: AuditQuery
    private let gaps: AuditGaps
    private let exchange: Exchange
    private var after: LogIndex
    private var items: [Body<AuditEntryFields>] = []
    private var base: Body<AuditPositionFields>?
    private var scanned = 0
    private var isAtEnd = false

    init(_ query: AuditQuery, gaps: AuditGaps, _ exchange: Exchange) {
        self.gaps = gaps
        self.query = query
        self.exchange = exchange
        after = query.after
    }

    consuming func read() async throws -> Body<AuditPageFields> {
        try await waitForMore()
        // What this member has applied by now; behind it there may be entries that are not committed.
        let view = exchange.member.view
        var search = AuditTimeSearch(query, in: view.state)
        repeat {
            if after < view.index { after = try await search.skip(from: after.next, to: view.index, on: exchange.member).previous }
            try await read(through: view.index, view.state)
        } while !isAtEnd && needsMore && scanned < AuditQuery.scannedMax
        var page = Body<AuditPageFields>()
        page.entries = items
        page.base = base
        page.through = Int64(clamping: after.rawValue)
        page.nextAfter = isAtEnd ? nil : page.through
        return page
    }

    /// The newest entries are not indexed yet, so a search by subject continues until its page is full or meets a gap.
    private var needsMore: Bool {
        guard query.subject != nil, gaps.range(containing: after.next) == nil else { return items.isEmpty }
        return items.count < query.limit
    }

    private func waitForMore() async throws(Problem) {
        guard query.waitSeconds > 0, exchange.member.view.index <= query.after else { return }
        do throws(ProposeError) {
            _ = try await exchange.member.waitUntilApplied(query.after.next, timeout: .seconds(query.waitSeconds))
        } catch {
            if case .notApplied = error { return }
            throw Problem(error)
        }
    }

    /// One stretch without a gap: a page must not hide one.
    private mutating func read(through last: LogIndex, _ state: TrustState) async throws {
        if query.subject != nil, try await readIndexed(through: last) { return }
        let run: AuditRun? = try await exchange.member.auditRun(
            after: after, through: last, countMax: query.isFilter ? AuditQuery.limitMax : query.limit,
            bytesMax: AuditQuery.bytesMax, useReports: query.useReports)
        guard let run, let end = run.records.last?.entry.index else { return isAtEnd = true }
        if base == nil { base = Self.base(of: run) }
        scanned += run.records.count
        take(try await Self.shown(run.records, query, exchange, state), searchedThrough: end, of: last)
    }

    /// Returns false if the next entry is not indexed.
    private mutating func readIndexed(through last: LogIndex) async throws -> Bool {
        guard after < last else { return false }
        let stored = AuditGaps([after.next...last]).subtracting(gaps)
        guard let range = stored.ranges.first, let indexed = try await IndexedAuditRead(query, in: range, exchange) else { return false }
        if base == nil { base = try await exchange.member.auditRun(after: after, through: last, countMax: 1, bytesMax: 0, useReports: .partial).map(Self.base) }
        scanned += indexed.scanned
        take(indexed.items, searchedThrough: indexed.reached, of: last)
        return true
    }

    private mutating func take(_ found: [(index: LogIndex, body: Body<AuditEntryFields>)], searchedThrough end: LogIndex, of last: LogIndex) {
        let room: Int = query.limit - items.count
        items += found.prefix(room).map(\.body)
        // What did not fit is for the next page.
        after = found.count > room ? found[room - 1].index : end
        isAtEnd = after >= last
    }

    private static func base(of run: AuditRun) -> Body<AuditPositionFields> {
        Body {
            $0.index = Int64(clamping: run.base.index.rawValue)
            $0.term = Int64(clamping: run.base.term.rawValue)
            $0.chain = Hex.encode(run.baseChain)
        }
    }

    /// Commands are parsed to be shown, which for a thousand of them takes too long on the request loop.
    static func shown(
        _ records: [AuditRecord], _ query: AuditQuery, _ exchange: Exchange, _ state: TrustState
    ) async throws(Problem) -> [(index: LogIndex, body: Body<AuditEntryFields>)] {
        do {
            return try await exchange.workspace.loop.runBlocking {
                records.compactMap { record in query.body(of: AuditItem(record), state).map { (record.entry.index, $0) } }
            }
        } catch {
            throw .unavailable(.busy, "this member is handling too many list requests; try again")
        }
    }
}
