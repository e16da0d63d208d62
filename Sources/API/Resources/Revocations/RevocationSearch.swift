import Bodies
import Cluster
import Raft
import TrustStore

/// Searches long revocation lists: newest first, or filtered by a string.
extension RevocationEndpoints {
    /// The largest page size of a search.
    static let newestMax = 1_000

    /// `GET /1.0/revocations` with `before` or `about`.
    static func search(_ exchange: Exchange) async throws(Problem) -> Answer {
        let page = try Page(exchange.query)
        // An empty `before` has no value, and starts at the newest revocation.
        let isNewestFirst = exchange.query.isGiven("before")
        let before = try exchange.query.value("before")
        let about = try exchange.query.value("about")
        guard page.limit <= newestMax else {
            throw .badRequest("query parameter limit must be at most \(newestMax) with before or about")
        }
        guard !isNewestFirst || page.after == nil else {
            throw .badRequest("query parameters before and after cannot be combined")
        }
        var cursor: RevocationPlace?
        if let text = before ?? page.after {
            guard let parsed = RevocationPlace(text) else {
                throw .badRequest(
                    "query parameter \(before == nil ? "after" : "before") must be the id of a revocation")
            }
            cursor = parsed
        }
        let limit = page.limit
        let state = exchange.state
        let visible = VisibleRevocations(exchange)
        let matcher = about.map { RevocationMatcher($0, in: state) }
        return try await exchange.list(
            limit: limit,
            of: { [cursor] in
                AnySequence(RevocationDescription.all(in: state, past: cursor, newestFirst: isNewestFirst))
            },
            where: { visible.includes($0) && (matcher?.takes($0) ?? true) }, as: { $0.body(in: state).json })
    }

    /// Returns one revocation, and whether it is in effect on every member yet.
    static func standing(_ exchange: Exchange) async throws(Problem) -> Answer {
        guard let place = RevocationPlace(exchange.parameter("id")), place.index <= exchange.view.index else {
            throw .notFound("no such revocation")
        }
        // The list begins after the given place, so this starts one place earlier.
        var following = RevocationDescription.all(in: exchange.state, past: place.previous)
        guard let found = following.next(), found.place == place, VisibleRevocations(exchange).includes(found) else {
            throw .notFound("no such revocation")
        }
        let effects = await exchange.member.effectsByNow(of: place.index)
        var status = Body<RevocationStatusFields>()
        status.revocation = found.body(in: exchange.state)
        status.effectiveEverywhere = effects.allSatisfy(\.isCertain)
        status.members = effects.map { effect in
            Body {
                $0.name = effect.member
                $0.reason = effect.standing.rawValue
                $0.afterMs = effect.afterMilliseconds
            }
        }
        return .sync(status.json)
    }
}

extension RevocationPlace {
    /// The greatest place before this one.
    fileprivate var previous: RevocationPlace? {
        if ordinal > 0 { return RevocationPlace(index: index, ordinal: ordinal - 1) }
        return index > .zero ? RevocationPlace(index: index.previous, ordinal: .max) : nil
    }
}
