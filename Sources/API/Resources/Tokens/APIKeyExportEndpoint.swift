import Bodies
import Cluster
import JOSE
import Tokens
import TrustStore

/// Returns the hashes of the working API keys, so that another system can accept them.
enum APIKeyExportEndpoint {
    static let all: [Endpoint] = [
        .post("/1.0/tokens/export", document, reading: APIKeyExportRequestFields.self, respond)
    ]

    private static let document = EndpointDocument(
        id: "exportAPIKeys", tag: .tokens, access: .admin, result: APIKeyExportFields.schema,
        summary:
            "Export the hashes of the working API keys among the next \(APIKeyExport.tokensMax) stored tokens. Each page is recorded in the audit log",
        exceptions: [.effect: "It changes no credential.", .retry: "Each attempt is recorded in the audit log."])

    private static func respond(_ exchange: Exchange, _ body: Body<APIKeyExportRequestFields>) async throws -> Answer {
        let cursor: APIKeyExport.Cursor? = try body.after.map { text in
            guard let cursor = APIKeyExport.Cursor(text) else {
                throw body.problem(\.after, "must be the value of next_after on the previous page")
            }
            return cursor
        }
        // A key that another member has just revoked must not work in the other system.
        let view: TokenView = try await exchange.latestView()
        let now: Int64 = exchange.member.time.roughSeconds
        let page: APIKeyExport = try await exchange.offLoop { APIKeyExport(after: cursor, in: view, at: now) }
        // No hash leaves without an entry of its own, so an Idempotency-Key does not apply.
        _ = try await exchange.proposeNext(RecordKeyExport(count: page.keyCount))
        return try await exchange.list { describe(page).json }
    }

    private static func describe(_ page: APIKeyExport) -> Body<APIKeyExportFields> {
        var leftOut = JSONObject()
        for status in TokenStatus.allCases where status != .active {
            leftOut[status.rawValue] = .integer(page.leftOut[status] ?? 0)
        }
        leftOut["jwt"] = .integer(page.jwtCount)
        return Body {
            $0.keys = page.entries
            $0.exported = page.keyCount
            $0.leftOut = leftOut
            $0.nextAfter = page.next?.text
        }
    }
}
