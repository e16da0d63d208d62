import Bodies
import Cluster
import JOSE
import Notation
import TrustStore

/// Serves `GET /1.0/expiries`, which lists everything that the cluster trusts by expiry time. Expired and revoked items
/// are omitted.
enum ExpiryEndpoint {
    static let all: [Endpoint] = [
        .getWaiting("/1.0/expiries", document) { (exchange) async throws(Problem) in
            let page = try Page(exchange.query)
            let about = try exchange.query.value("about")?.lowercased()
            let kind = try kind(in: exchange.query)
            let now = exchange.member.time.roughSeconds
            let view = exchange.view
            let cache = exchange.settings.expiries
            let readsAll: Bool = exchange.caller.holds(.read)
            let visible: VisibleRoles = RoleAccess(exchange: exchange).visibleRoles(.certificates, unless: .read)
            return try await exchange.list {
                var selection: ExpirySelection = cache.selection(kind, about, in: view, at: now)
                if !readsAll {
                    let own: [ExpiringItem] = selection.items.filter {
                        visible.includes($0.enrollingRoleID(in: view.state))
                    }
                    selection = ExpirySelection(of: own, kind: nil, about: nil, at: now)
                }
                return try answer(selection, page, in: view.state, at: now)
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
        ] + EndpointDocument.Parameter.page)

    private static func kind(in query: QueryParameters) throws(Problem) -> ExpiringItem.Kind? {
        guard let text = try query.value("kind") else { return nil }
        guard let kind = ExpiringItem.Kind(rawValue: text) else {
            let names = ExpiringItem.Kind.allCases.map(\.rawValue)
            throw .badRequest("query parameter kind must be one of \(names.joined(separator: ", "))")
        }
        return kind
    }

    /// The position of the page's first item.
    private static func start(of page: Page, in items: [ExpiringItem]) throws(Problem) -> Int {
        guard let text = page.after else { return 0 }
        guard let place = ExpiringItem.Place(text) else {
            throw .badRequest("query parameter after must be the next_after value of the previous page")
        }
        // Binary search, because the list can have 100,000 items.
        return items.partitioningIndex { place < $0.place }
    }

    private static func answer(_ selection: ExpirySelection, _ page: Page, in state: TrustState, at now: Int64)
        throws(Problem) -> JSON
    {
        let found = selection.items
        let start = try start(of: page, in: found)
        let items = found[start...].prefix(page.limit)
        return Body<ExpiryPageFields> {
            $0.total = Int64(found.count)
            $0.weeks = selection.weeks.map { [$0.renewed, $0.other] }
            $0.items = items.map { $0.body(in: state, at: now) }
            $0.nextAfter = items.endIndex < found.endIndex ? items.last?.place.text : nil
        }.json
    }
}
