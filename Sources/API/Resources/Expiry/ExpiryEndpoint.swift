import Bodies
import Cluster
import Crypto
import EventLoop
import HashTreeCollections
import Intake
import JOSE
import Notation
import Raft
import Synchronization
import Tokens
import TrustStore

/// Serves `GET /1.0/expiries`, which lists everything that the cluster trusts by expiry time. Expired and revoked items
/// are omitted.
enum ExpiryEndpoint {
    static let all: [Endpoint] = [
        .getWaiting("/1.0/expiries", document) { (exchange) async throws(Problem) in
            let page = try Page(exchange.query)
            let about = try exchange.query.value("about")?.lowercased()
            let kind = try exchange.query.value("kind").map { (text) throws(Problem) in
                guard let kind = ExpiringItem.Kind(rawValue: text) else {
                    throw .badRequest(
                        "query parameter kind must be one of \(ExpiringItem.Kind.allCases.map(\.rawValue).joined(separator: ", "))"
                    )
                }
                return kind
            }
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

    private static func answer(_ selection: ExpirySelection, _ page: Page, in state: TrustState, at now: Int64)
        throws(Problem) -> JSON
    {
        let found = selection.items
        let weeks = selection.weeks
        let place = try page.after.map { (text) throws(Problem) in
            guard let place = ExpiringItem.Place(text) else {
                throw .badRequest("query parameter after must be the next_after value of the previous page")
            }
            return place
        }
        // Binary search, because the list can have 100,000 items.
        let start = place.map { place in found.partitioningIndex { place < $0.place } } ?? 0
        let items = found[start...].prefix(page.limit)
        return Body<ExpiryPageFields> {
            $0.total = Int64(found.count)
            $0.weeks = weeks.map { [$0.renewed, $0.other] }
            $0.items = items.map { $0.body(in: state, at: now) }
            $0.nextAfter = items.endIndex < found.endIndex ? items.last?.place.text : nil
        }.json
    }
}
