import Bodies
import Cluster
import JOSE
import Tokens
import TrustStore

/// Serves `GET /1.0/expiries`, which lists everything that the cluster trusts by expiry time. Expired and revoked items
/// are omitted by default.
enum ExpiryEndpoint {
    static let all: [Endpoint] = [
        .getWaiting("/1.0/expiries", document) { (exchange) async throws(Problem) in
            let page = try Page(exchange.query)
            let last: ExpiringItem.Place? = try cursor(of: page)
            let hasTotals: Bool = try exchange.query.flag("totals") ?? true
            let namesIssuers: Bool = try exchange.query.flag("issuers") ?? false
            let filter = ExpiryList.Filter(
                kind: try kind(in: exchange.query), about: try exchange.query.value("about")?.lowercased(),
                roleIDs: RoleAccess(exchange: exchange).visibleRoles(.certificates, unless: .read).ids,
                includesEnded: try exchange.query.flag("include_ended") ?? false,
                project: try exchange.query.value("with_project"))
            let list = ExpiryList(
                filter: filter, view: exchange.view.tokens, now: exchange.member.time.roughSeconds,
                cache: exchange.settings.expiries)
            // One more item shows whether another page follows.
            let count: Int = page.limit + 1
            guard hasTotals else {
                return try await exchange.list(
                    limit: count, of: { list.candidates(after: last) }, where: list.isListed,
                    asPage: { describe($0, of: list, limit: page.limit, totals: nil, namesIssuers: namesIssuers) })
            }
            return try await exchange.list {
                let listed: LazyFilterSequence = list.candidates(after: last).lazy.filter(list.isListed)
                let totals: ExpiryTotals = list.cache.totals(of: list, at: exchange.view.index)
                return describe(
                    Array(listed.prefix(count)), of: list, limit: page.limit, totals: totals, namesIssuers: namesIssuers
                )
            }
        }
    ]

    private static let document = EndpointDocument(
        id: "listExpiries", tag: .monitoring, access: .read, role: .certificates, result: ExpiryPageFields.schema,
        summary:
            "List trusted items by expiry time. The response has the total, the number that expire in each coming week ([renewed automatically, not renewed]), and one page of items",
        query: [
            EndpointDocument.Parameter(
                name: "kind",
                summary:
                    "Return only items of this kind: \(ExpiringItem.Kind.allCases.map(\.rawValue).joined(separator: ", "))."
            ),
            EndpointDocument.Parameter(
                name: "about", summary: "Return only items whose name or ID contains this string."),
            // Incus clients send `project` with every request, so that name must stay without effect.
            EndpointDocument.Parameter(
                name: "with_project", summary: "Return only the restricted client certificates that have this project."),
            EndpointDocument.Parameter(
                name: "issuers", summary: "Set to true to name the issuer of each client certificate."),
            EndpointDocument.Parameter(
                name: "include_ended", summary: "Set to true to list expired and revoked client certificates too."),
            EndpointDocument.Parameter(
                name: "totals",
                summary:
                    "Set to false to skip counting total and weeks, for which the member reads every item. Default: true."
            ),
        ] + EndpointDocument.Parameter.page)

    private static func kind(in query: QueryParameters) throws(Problem) -> ExpiringItem.Kind? {
        guard let text = try query.value("kind") else { return nil }
        guard let kind = ExpiringItem.Kind(rawValue: text) else {
            let names = ExpiringItem.Kind.allCases.map(\.rawValue)
            throw .badRequest("query parameter kind must be one of \(names.joined(separator: ", "))")
        }
        return kind
    }

    private static func cursor(of page: Page) throws(Problem) -> ExpiringItem.Place? {
        guard let text = page.after else { return nil }
        guard let place = ExpiringItem.Place(text) else {
            throw .badRequest("query parameter after must be the next_after value of the previous page")
        }
        return place
    }

    private static func describe(
        _ found: [ExpiringItem], of list: ExpiryList, limit: Int, totals: ExpiryTotals?, namesIssuers: Bool
    ) -> JSON {
        Body<ExpiryPageFields> {
            // Released clients require both fields.
            $0.total = totals?.count ?? -1
            $0.weeks = totals?.weeks.map { [$0.renewed, $0.other] } ?? []
            $0.items = found.prefix(limit).map { $0.body(in: list.view.state, at: list.now, namesIssuer: namesIssuers) }
            $0.nextAfter = found.count > limit ? found[limit - 1].place.text : nil
        }.json
    }
}
