import HTTPTypes

#if canImport(FoundationEssentials)
    import FoundationEssentials
#else
    import Foundation
#endif

/// A request that any member can serve. Every attempt sends the same target, body and `Idempotency-Key`.
struct MemberRequest: Sendable {
    enum Kind: Sendable {
        case verification
        /// A request that leaves nothing behind if it is repeated or lost.
        case read
        case change
    }

    let kind: Kind
    let method: HTTPRequest.Method
    let target: String
    var fields = HTTPFields()
    var body: Data?
    /// The values to remove from error messages.
    var secrets: [Secret] = []
    /// How long the member may deliberately wait, in addition to the attempt timeout.
    var expectedWait: Duration = .zero

    init(_ kind: Kind, _ method: HTTPRequest.Method, _ path: String, query: [(name: String, value: String?)] = []) {
        self.kind = kind
        self.method = method
        let query: String = PercentEncoding.encode(query)
        target = query.isEmpty ? path : "\(path)?\(query)"
        if kind == .change { fields[.idempotencyKey] = UUID().uuidString }
    }

    mutating func setBearerToken(_ token: Secret) {
        fields[.authorization] = "Bearer \(token.value)"
        secrets.append(token)
    }

    /// Fields without a value are left out.
    mutating func setBody(_ json: [String: CredenceClient.JSONValue?]) throws {
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        guard let encoded = try? encoder.encode(json.compactMapValues { $0 }) else {
            throw CredenceError(.invalidRequest, "JSON cannot represent an infinite number or NaN")
        }
        body = encoded
        fields[.contentType] = "application/json"
    }

    /// Encodes a name as one path segment. An empty name or a dot segment would address another resource.
    static func segment(_ name: String) throws -> String {
        guard !["", ".", ".."].contains(name) else {
            throw CredenceError(.invalidRequest, "a name or an ID must not be empty, \".\" or \"..\"")
        }
        return PercentEncoding.encode(name)
    }

    /// Joins names with spaces, or returns nil if there are none. An empty name would silently drop a check.
    static func list(_ names: [String], of what: String) throws -> String? {
        guard names.allSatisfy({ !$0.isEmpty && !$0.utf8.contains(UInt8(ascii: " ")) }) else {
            throw CredenceError(.invalidRequest, "each of the \(what) must be one name without spaces")
        }
        return names.isEmpty ? nil : names.joined(separator: " ")
    }
}

extension HTTPField.Name {
    static let idempotencyKey = Self("Idempotency-Key")!
    static let credenceMember = Self("Credence-Member")!
    static let credenceIndex = Self("Credence-Index")!
    static let credenceMinIndex = Self("Credence-Min-Index")!
    static let credenceTimeout = Self("Credence-Timeout")!
    static let credenceReason = Self("Credence-Reason")!
    static let credenceValidFor = Self("Credence-Valid-For")!
    static let credenceStale = Self("Credence-Stale")!
}
