import Bodies
import Cluster
import JOSE
import Tokens
import TrustStore

/// Lists and revokes the credentials of one owner.
enum AccessEndpoints {
    static let all: [Endpoint] = [
        .getWaiting("/1.0/access", listing) { (exchange) async throws(Problem) in try await list(exchange) },
        .post("/1.0/access/revoke", revoking, reading: AccessRevocationRequestFields.self) {
            (exchange, request) async throws(Problem) in
            var run = try AccessRevocationRun(request, exchange)
            return .sync(try await run.perform().json)
        },
    ]

    private static func list(_ exchange: Exchange) async throws(Problem) -> Answer {
        guard let holder = try exchange.query.value("of"), !holder.isEmpty else {
            throw .badRequest("query parameter of is required: \(AccessRevocationRequestFields.ownerForms)")
        }
        guard let since = Int64(try exchange.query.value("since") ?? "0"), since >= 0 else {
            throw .badRequest("query parameter since must be a time in Unix seconds")
        }
        let view = exchange.view.tokens
        let now = exchange.member.time.roughSeconds
        return try await exchange.list {
            var items = AccessGraph(of: .holder(holder), since: since, in: view, at: now).items
            if items.isEmpty, case let matches = Resolver(in: view, at: now).resolve(holder), matches.count == 1 {
                items = AccessGraph(of: matches[0], since: since, in: view, at: now).items
            }
            items.removeAll(where: \.isDeleted)
            let warning = AccessReport.untracedWarning(since: since, in: view, at: now)
            var access = Body<OwnerAccessFields>()
            access.of = holder
            access.items = AccessReport.list(items, in: view.state)
            access.count = Int64(items.count)
            access.warnings = [warning].compactMap(\.self)
            return access.json
        }
    }

    private static let listing = EndpointDocument(
        id: "listAccess", tag: .access, access: .admin, result: OwnerAccessFields.schema,
        summary:
            "List an owner's stored credentials and the stored credentials that descend from them. The response has at most \(AccessReport.itemsMax) items, working ones first. Unnamed tokens are not stored and do not appear",
        query: [
            EndpointDocument.Parameter(name: "of", summary: "The owner: \(AccessRevocationRequestFields.ownerForms)."),
            EndpointDocument.Parameter(
                name: "since", schema: .integer,
                summary: "Unix seconds. Omits descendants that the owner issued before this time."),
        ],
        statuses: [200, 400])

    private static let revoking = EndpointDocument(
        id: "revokeAccess", tag: .access, access: .admin, result: AccessRevocationResultFields.schema,
        summary:
            "Revoke an owner's certificates, OAuth clients, enrollment tokens and tokens, and optionally everything that they issued. Repeat the request while the response has complete set to false",
        statuses: [200, 400])
}
