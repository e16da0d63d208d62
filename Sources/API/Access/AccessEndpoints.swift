import Cluster
import JOSE
import Tokens
import TrustStore

/// Lists and revokes the credentials of one owner.
enum AccessEndpoints {
    static let all: [Endpoint] = [
        .getWaiting("/1.0/access", listing) { (exchange) async throws(Problem) in try await list(exchange) },
        .post("/1.0/access/revoke", revoking, reading: AccessRevocationRequest.init) {
            (exchange, request) async throws(Problem) in
            var run = try AccessRevocationRun(request, exchange)
            return .sync(try await run.perform())
        },
    ]

    private static let listSchema: Schema = .component(
        "OwnerAccess", "An owner's credentials and their descendants.",
        [
            .required("of", .string),
            .required("items", .array(AccessReport.itemSchema)),
            .required("count", .integer), .required("warnings", .strings),
        ])

    private static func list(_ exchange: Exchange) async throws(Problem) -> Answer {
        guard let holder = try exchange.query.value("of"), !holder.isEmpty else {
            throw .badRequest("query parameter of is required: \(holderForms)")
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
            return [
                "of": .string(holder), "items": AccessReport.json(of: items, in: view.state),
                "count": .integer(Int64(items.count)), "warnings": .strings([warning].compactMap(\.self)),
            ]
        }
    }

    private static let holderForms =
        "a token subject, the name or fingerprint of a certificate, or the name or id of an OAuth client"

    private static let listing = EndpointDocument(
        id: "listAccess", tag: .access, result: listSchema,
        summary:
            "List an owner's stored credentials and the stored credentials that descend from them. The response has at most \(AccessReport.itemsMax) items, working ones first. Unnamed tokens are not stored and do not appear",
        query: [
            EndpointDocument.Parameter(name: "of", summary: "The owner: \(holderForms)."),
            EndpointDocument.Parameter(
                name: "since", schema: .integer,
                summary: "Unix seconds. Omits descendants that the owner issued before this time."),
        ],
        statuses: [200, 400])

    private static let revoking = EndpointDocument(
        id: "revokeAccess", tag: .access, result: AccessRevocationRun.schema,
        summary:
            "Revoke an owner's certificates, OAuth clients, enrollment tokens and tokens, and optionally everything that they issued. Repeat the request while the response has complete set to false",
        body: [
            .required("of", .string, "The owner: \(holderForms)."),
            .optional(
                "with_descendants", .boolean,
                "Also revoke everything that the owner issued, at any depth, including unnamed tokens."),
            .optional(
                "only_descendants", .boolean, "Revoke the descendants, but not the owner's own credentials."),
            .optional("since", .integer, "Unix seconds. Descendants that the owner issued earlier stay valid."),
            .optional("reason", .string, "The reason, for the audit log."),
            .optional(
                "wait", .string,
                "committed (default), or everywhere to respond only when no member accepts the credentials any more."),
        ],
        statuses: [200, 400])
}

struct AccessRevocationRequest: Sendable {
    let holder: String
    let extent: AccessRevocation.Extent
    let since: Int64
    let reason: String?
    let waitsEverywhere: Bool

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        holder = try reader.string("of", min: 1, max: StateLimits.textBytesMax)
        let withDescendants = try reader.optionalBool("with_descendants") ?? false
        let onlyDescendants = try reader.optionalBool("only_descendants") ?? false
        extent = onlyDescendants ? .descendants : withDescendants ? .ownAndDescendants : .own
        let given = try reader.optionalInteger("since", in: 0...(StateLimits.timeMillisecondsMax / 1_000))
        guard given == nil || extent != .own else { throw reader.error("since", "requires with_descendants") }
        since = given ?? 0
        reason = try reader.optionalString("reason", min: 1, max: StateLimits.textBytesMax)
        waitsEverywhere = try RevokeRequest.waitsEverywhere(&reader) ?? false
    }
}
