import HTTP
import HTTPTypes

/// The public documents for verifying tokens, which scripts on other sites may read (Fetch, "CORS protocol"). They are
/// the same for every caller, so credentialed cross-origin requests are not allowed.
enum SharedDocument {
    private static let roots = ["/.well-known/", "/statuslists/", "/crl/"].map { Array($0.utf8) }

    /// Whether the request is for one of these documents.
    static func isMeant(by head: HTTPHead) -> Bool {
        let path = head.bytes[head.pathRange]
        return roots.contains(where: path.starts)
    }

    static let fields: HTTPFields = [
        .accessControlAllowOrigin: "*", .accessControlExposeHeaders: "ETag, Retry-After, Credence-Index",
    ]

    /// A browser sends a preflight before a request with headers that are not CORS-safelisted.
    static func isPreflight(_ head: HTTPHead) -> Bool {
        head.method == .options && head.value(of: .accessControlRequestMethod) != nil && isMeant(by: head)
    }

    static let preflightFields =
        fields + [
            .accessControlAllowMethods: "GET, HEAD", .accessControlMaxAge: "86400",
            .accessControlAllowHeaders: "If-None-Match, Credence-Min-Index, Credence-Timeout, X-Request-Id",
        ]
}

extension HTTPFields {
    fileprivate static func + (fields: HTTPFields, more: HTTPFields) -> HTTPFields {
        var all = fields
        for field in more { all[field.name] = field.value }
        return all
    }
}
