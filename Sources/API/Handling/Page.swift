import Bodies
import EventLoop
import JOSE

/// One stretch of a long list: `?limit=N&after=ID`, where `after` is the id of the last element that
/// the caller has. An answer shorter than the limit is the last one.
struct Page: Sendable {
    static let limitDefault = 1000
    /// An answer is built and queued whole, so its length needs a bound.
    static let limitMax = 5000
    /// A list is a lookup, and not a scan, if it reads and returns no more records than this.
    static let lookupCandidatesMax: Int = 4_096
    static let lookupRecordsMax: Int = 256

    let after: String?
    let limit: Int

    private init(after: String?, limit: Int) {
        self.after = after
        self.limit = limit
    }

    init(_ query: QueryParameters) throws(Problem) {
        after = try query.value("after")
        guard let text = try query.value("limit") else {
            limit = Self.limitDefault
            return
        }
        guard let number = Int(text), (1...Self.limitMax).contains(number) else {
            throw .badRequest("query parameter limit must be an integer from 1 to \(Self.limitMax)")
        }
        limit = number
    }

    static func isNewestFirst(_ query: QueryParameters) throws(Problem) -> Bool {
        let order: String = try query.value("order") ?? "oldest"
        guard ["oldest", "newest"].contains(order) else { throw .badRequest("query parameter order must be oldest or newest") }
        return order == "newest"
    }

    /// From the first element behind `after` on.
    func of<Element>(_ list: [Element], id: (Element) -> String) throws(Problem) -> ArraySlice<Element> {
        guard let after else { return list.prefix(limit) }
        guard let position = list.firstIndex(where: { id($0) == after }) else { throw Self.cursorGone }
        return list[(position + 1)...].prefix(limit)
    }

    /// For a short list, which is returned whole unless the request has a limit.
    static func ofShort<Element>(_ list: [Element], _ query: QueryParameters, id: (Element) -> String) throws(Problem) -> [Element] {
        guard let requested = Int(try query.value("limit") ?? "0") else { throw .badRequest("query parameter limit must be an integer") }
        // Clients ask for a whole list with a large limit, with 0 or with -1.
        let page = Page(after: try query.value("after"), limit: requested > 0 ? requested : list.count)
        return Array(try page.of(list, id: id))
    }

    /// The last item of the previous page, for a list that continues from there in an index. Nil on the first page.
    func previous<Element>(_ find: (String) -> Element?) throws(Problem) -> Element? {
        guard let after else { return nil }
        guard let element: Element = find(after) else { throw Self.cursorGone }
        return element
    }

    private static var cursorGone: Problem { .conflict("the item named by after no longer exists; restart the listing without after") }
}

extension EndpointDocument.Parameter {
    static let order = Self(name: "order", summary: "Which items come first: oldest (default) or newest.")
    static let pageOfShortList = [
        Self(name: "limit", schema: .integer, summary: "Maximum number of items to return. Default, or if 0: all."),
        Self(name: "after", summary: "ID, name or fingerprint of the last item of the previous page."),
    ]
    static let page = [
        Self(name: "limit", schema: .integer, summary: "Maximum number of items to return, 1 to \(Page.limitMax). Default: \(Page.limitDefault)."),
        Self(name: "after", summary: "ID of the last item of the previous page."),
    ]
}

extension Exchange {
    /// What would hold up every verification on this loop.
    func offLoop<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws(Problem) -> Value {
        try await outcomeOffLoop(work).get()
    }

    /// As `offLoop`, for whoever has something to do on the loop afterwards, whatever comes of it.
    func outcomeOffLoop<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async -> Result<Value, Problem> {
        let loop = workspace.loop
        return await Self.outcome { try await loop.runBlocking { try Self.convertingErrors(of: work) } }
    }

    /// Sorts and writes out a list that may have a million elements: off this loop, and so that nothing short waits for it.
    func list(_ make: @escaping @Sendable () throws -> JSON) async throws(Problem) -> Answer {
        let loop = workspace.loop
        return try await Self.outcome { try await loop.runLong { try Answer.json(Envelope.sync(Self.convertingErrors(of: make))) } }.get()
    }

    /// As `list`, for a few records from an index. It does not wait for long lists.
    func lookUp(_ make: @escaping @Sendable () throws -> JSON) async throws(Problem) -> Answer {
        try await offLoop { try Answer.json(Envelope.sync(make())) }
    }

    /// Returns the first `limit` candidates that `isListed` selects, as an array.
    func list<Candidate>(
        limit: Int, of candidates: @escaping @Sendable () -> AnySequence<Candidate>,
        where isListed: @escaping @Sendable (Candidate) -> Bool, as describe: @escaping @Sendable (Candidate) -> JSON
    ) async throws(Problem) -> Answer {
        try await list(limit: limit, of: candidates, where: isListed, asPage: { .array($0.map(describe)) })
    }

    /// Describes the first `limit` candidates that `isListed` selects. It waits for long lists only if it exceeds the limits of a lookup.
    func list<Candidate>(
        limit: Int, of candidates: @escaping @Sendable () -> AnySequence<Candidate>,
        where isListed: @escaping @Sendable (Candidate) -> Bool, asPage describe: @escaping @Sendable ([Candidate]) -> JSON
    ) async throws(Problem) -> Answer {
        @Sendable func page(isLookup: Bool) -> JSON? {
            var listed: [Candidate] = []
            for (count, candidate) in candidates().enumerated() {
                if isLookup, count == Page.lookupCandidatesMax || listed.count == Page.lookupRecordsMax { return nil }
                if isListed(candidate) { listed.append(candidate) }
                if listed.count == limit { break }
            }
            return describe(listed)
        }
        let short: Answer? = try await offLoop { page(isLookup: true).map { Answer.json(Envelope.sync($0)) } }
        if let short { return short }
        return try await list { page(isLookup: false) ?? .null }
    }

    /// Converts on the worker thread, so that `outcome` can tell an error of the work from a full worker pool.
    private static func convertingErrors<Value>(of work: () throws -> Value) throws(Problem) -> Value {
        do { return try work() } catch { throw Problem(converting: error) }
    }

    private static func outcome<Value: Sendable>(_ work: () async throws -> Value) async -> Result<Value, Problem> {
        do {
            return .success(try await work())
        } catch let problem as Problem {
            return .failure(problem)
        } catch {
            return .failure(.unavailable(.busy, "this member is handling too many requests; try again"))
        }
    }
}
