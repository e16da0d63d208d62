import HTTPTypes

#if canImport(FoundationEssentials)
    public import FoundationEssentials
#else
    public import Foundation
#endif

extension CredenceClient {
    /// The identity in an accepted token. It does not contain the token itself.
    public struct Caller: Sendable, Hashable {
        /// Who signed a token. Later versions may add origins.
        public struct Origin: RawRepresentable, Sendable, Hashable {
            /// The value of the `X-Auth-Method` header.
            public let rawValue: String

            /// Creates an origin from the value of the `X-Auth-Method` header.
            public init(rawValue: String) { self.rawValue = rawValue }

            /// The cluster signed the token.
            public static let cluster = Origin(rawValue: "cluster")
            /// A client signed the token with the key of its trusted certificate.
            public static let certificate = Origin(rawValue: "certificate")
            /// A trusted external issuer signed the token.
            public static let issuer = Origin(rawValue: "issuer")
            /// The token is signed with the imported secret of a Filecoin node.
            public static let imported = Origin(rawValue: "imported")
        }

        /// The user or workload that the token identifies.
        public var subject: String
        /// All scopes of the token, not only the required ones.
        public var scopes: [String]
        /// The token's ID, which you can log and use to revoke the token.
        public var tokenID: String
        /// Who signed the token.
        public var origin: Origin = .cluster
        /// The projects to which an issuer's rule or a restricted certificate limits the token, if any.
        public var projects: [String] = []
        /// The requested claims that the token has. Custom claims that a client signed itself are never included.
        public var claims: [String: JSONValue] = [:]
        /// When the token expires. Only an API key or an imported token can have no expiry.
        public var expiresAt: Date?
        /// True if a partitioned member accepted the token from its last known state, and may have missed a revocation.
        /// This happens only in a cluster with the setting `staleness_policy=serve`.
        public var isFromStaleMember = false

        /// Creates a caller, for example to test a request handler.
        public init(subject: String, scopes: [String] = [], tokenID: String = "") {
            self.subject = subject
            self.scopes = scopes
            self.tokenID = tokenID
        }
    }
}

extension CredenceClient.Caller {
    /// Reads the headers of a 200 response. A missing or repeated header makes the response unusable.
    init(_ fields: HTTPFields, requestedClaims: [String]) throws {
        func words(_ header: String) throws -> [String] {
            let values: [String] = HTTPField.Name(header).map { fields[values: $0] } ?? []
            let words: [String?] = (values.first ?? "").split(separator: " ").map { PercentEncoding.decode($0) }
            guard values.count == 1, !words.contains(nil) else { throw Self.invalid(header) }
            return words.compactMap { $0 }
        }
        func word(_ header: String) throws -> String {
            let words: [String] = try words(header)
            guard words.count == 1 else { throw Self.invalid(header) }
            return words[0]
        }
        try self.init(subject: word("X-Auth-Subject"), scopes: words("X-Auth-Scopes"), tokenID: word("X-Auth-Token-Id"))
        origin = try Origin(rawValue: word("X-Auth-Method"))
        projects = try words("X-Auth-Projects")
        let json = try Data(word("X-Auth-Claims").utf8)
        guard let returned = try? JSONDecoder().decode([String: CredenceClient.JSONValue].self, from: json) else {
            throw Self.invalid("X-Auth-Claims")
        }
        claims = returned.filter { requestedClaims.contains($0.key) }
        expiresAt = returned["exp"]?.doubleValue.map { Date(timeIntervalSince1970: $0) }
        // The warning code 110 means "Response is Stale" (RFC 7234 §5.5.1).
        isFromStaleMember = fields.contains { $0.name.canonicalName == "warning" && $0.value.hasPrefix("110") }
    }

    private static func invalid(_ header: String) -> MemberResponse.Unusable {
        MemberResponse.Unusable(description: "HTTP 200 without a valid \(header) header")
    }
}
