import Cluster
import HashTreeCollections
import JOSE
import Notation
import Tokens
import TrustStore

/// Who may still get in, person by person.
enum AccessEndpoints {
    static let countMax = 1_000

    static let all: [Endpoint] = [
        .getWaiting("/1.0/access", document) { (exchange) async throws(Problem) in
            guard let holder = try exchange.query.value("of"), !holder.isEmpty else {
                throw .badRequest(
                    "query parameter of must name whose access is meant: a subject, or a certificate by name or fingerprint"
                )
            }
            let view = exchange.view.tokens
            let now = exchange.member.time.roughSeconds
            return try await exchange.list {
                let items = view.access(of: holder, at: now)
                var working = items.filter { $0.standing == .works }
                // Where not all have room, tokens give way: one revocation of their subject ends any number of them.
                if working.count > countMax {
                    working = working.filter { $0.kind != .token } + working.filter { $0.kind == .token }
                }
                let shown = working + items.filter { $0.standing != .works }
                return .object([
                    "of": .string(holder), "items": .array(shown.prefix(countMax).map { json($0, view.state) }),
                    "count": .integer(Int64(items.count)),
                ])
            }
        }
    ]

    private static let document = EndpointDocument(
        summary:
            "All on record by which somebody gets in, and what he made: certificates, tokens that are named or administer, add and join tokens, authorities, issuers and imported keys; what works first, "
            + "\(countMax) at most of count. Tokens that are on no record end with their subject",
        query: [
            EndpointDocument.Parameter(
                name: "of", summary: "A subject, or the name or the fingerprint of a certificate.")
        ],
        statuses: [200, 400])

    private static func json(_ item: AccessItem, _ state: TrustState) -> JSON {
        var object: JSONObject = [
            "kind": .string(item.kind.rawValue), "id": .string(item.id), "name": .string(item.name),
        ]
        object["subject"] = item.subject.map(JSON.string)
        object["scopes"] = item.scopes.map(JSON.strings)
        object["state"] = .string(item.standing.rawValue)
        object["own"] = .bool(!item.isMade)
        object["created_at"] = .string(RFC3339.text(item.createdAt))
        object["created_by"] = .string(item.createdBy)
        object["created_by_name"] = state.certificates[item.createdBy].map { .string($0.name) } ?? .null
        object["expires_at"] = item.expiresAt.map { .string(RFC3339.text($0)) } ?? .null
        return .object(object)
    }
}
