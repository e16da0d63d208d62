import HTTPTypes

#if canImport(FoundationEssentials)
    public import FoundationEssentials
#else
    public import Foundation
#endif

extension CredenceClient {
    /// A new token. Its description does not contain the token.
    public struct IssuedToken: Sendable {
        private let secret: Secret

        /// The token's ID, which you can log and use to revoke the token.
        public let id: String
        /// When the token expires.
        public let expiresAt: Date

        /// The token itself. The cluster cannot return it again.
        public var token: String { secret.value }

        /// Creates a token, for example in an application's own test double.
        public init(token: String, id: String, expiresAt: Date) {
            secret = Secret(token)
            self.id = id
            self.expiresAt = expiresAt
        }
    }

    /// The record of a named token, an admin token or an API key. It does not contain the token itself.
    public struct StoredToken: Sendable, Hashable, Identifiable {
        /// The token's ID.
        public let id: String
        /// The name under which the token was issued.
        public let name: String
        /// The token's subject.
        public let subject: String
        /// The token's scopes.
        public let scopes: [String]
        /// When the token was issued.
        public let createdAt: Date
        /// The caller that issued the token.
        public let createdBy: String
        /// When the token expires. It is `Date.distantFuture` for an API key without an expiry.
        public let expiresAt: Date
        /// True if the token was revoked and has not expired yet.
        public let isRevoked: Bool
        /// True if the token is rejected for a reason that can pass, such as a suspended subject or a narrowed role.
        /// ``blockedBy`` gives the reason.
        public var isSuspended: Bool = false
        /// The reason, such as `role_changed`, if the token is rejected now but can work again.
        public var blockedBy: String?
        /// The role through which the token was issued, as long as that role exists.
        public let role: String?
        /// When the token was last used.
        public let usage: Usage
        /// The details of an API key, or nil for a JWT.
        public let apiKey: APIKeyDetails?

        /// Creates a record, for example in an application's own test double.
        public init(
            id: String, name: String, subject: String, scopes: [String] = [], createdAt: Date = Date(),
            createdBy: String = "", expiresAt: Date = .distantFuture, isRevoked: Bool = false, role: String? = nil,
            usage: Usage = Usage(), apiKey: APIKeyDetails? = nil
        ) {
            self.id = id
            self.name = name
            self.subject = subject
            self.scopes = scopes
            self.createdAt = createdAt
            self.createdBy = createdBy
            self.expiresAt = expiresAt
            self.isRevoked = isRevoked
            self.role = role
            self.usage = usage
            self.apiKey = apiKey
        }
    }

    /// Issues a token.
    ///
    /// If the response for a named or admin token is lost, the retry fails with ``CredenceError/Code/conflict``, because the
    /// cluster cannot return the same token twice. Revoke that token by its ID and call this method again.
    ///
    /// - Parameters:
    ///   - subject: The user or workload that the token identifies.
    ///   - scopes: The scopes that the token grants.
    ///   - audiences: The services at which the token is valid.
    ///   - lifetime: The time until the token expires, in whole seconds. The default is a setting of the cluster.
    ///   - name: Stores a record of the token under this name, for ``storedTokens(unusedSince:)``.
    ///   - claims: Custom claims.
    public func issueToken(
        subject: String, scopes: [String], audiences: [String], lifetime: Duration? = nil, name: String? = nil,
        claims: [String: JSONValue] = [:]
    ) async throws -> IssuedToken {
        // The cluster stores every admin token under this default name, but recognizes a retry only if the request has a name.
        let name: String? = name ?? (scopes.contains("admin") ? "administrator" : nil)
        var request = MemberRequest(.change, .post, "/1.0/tokens")
        try request.setBody([
            "subject": .string(subject), "scopes": .strings(scopes),
            "audience": audiences.isEmpty ? nil : .strings(audiences),
            "expires_in": lifetime.map { .integer($0.components.seconds) }, "name": name.map(JSONValue.string),
            "claims": claims.isEmpty ? nil : .object(claims),
        ])
        return try await api.send(request) { response in
            let body: IssuedTokenBody = try response.metadata(IssuedTokenBody.self)
            return IssuedToken(token: body.token, id: body.id, expiresAt: body.expiresAt)
        }
    }

    /// Lists the stored tokens and API keys of one subject, oldest first.
    public func storedTokens(of subject: String) -> PagedList<StoredToken> {
        PagedList(
            api: api, path: "/1.0/tokens", query: [("subject", subject)], cursor: { $0.id },
            read: { response in try response.metadata([StoredTokenBody].self).map(\.token) })
    }

    /// Lists the stored tokens and API keys, oldest first. Tokens without a name or the admin scope are not stored.
    ///
    /// - Parameter unusedSince: Lists only the tokens that have not been used since this day, in UTC. If the
    ///   cluster does not track use, the iteration throws ``CredenceError/Code/conflict``.
    public func storedTokens(unusedSince: Date? = nil) -> PagedList<StoredToken> {
        PagedList(
            api: api, path: "/1.0/tokens", query: [Usage.filter(unusedSince)], cursor: { $0.id },
            read: { response in
                try response.metadata([StoredTokenBody].self).map(\.token)
            })
    }
}

private struct IssuedTokenBody: Decodable {
    let token: String
    let id: String
    let expiresAt: Date
}

struct StoredTokenBody: Decodable {
    let id: String
    let name: String
    let subject: String
    let scopes: [String]
    let createdAt: Date
    let createdBy: String
    let expiresAt: Date?
    let revoked: Bool
    let role: String?
    let lastUsedOn: Date?
    let useTrackedSince: Date?
    let apiKey: Bool?
    let lastFour: String?
    let audience: [String]?
    let metadata: [String: CredenceClient.JSONValue]?
    let previousExpiresAt: Date?
    let previousSecrets: [CredenceClient.PreviousSecret]?
    let disabled: Bool?
    let status: String?
    let blockedBy: String?

    var token: CredenceClient.StoredToken {
        var details = CredenceClient.APIKeyDetails(
            lastFour: lastFour, audiences: audience ?? [], metadata: metadata ?? [:],
            previousExpiresAt: previousExpiresAt)
        details.previousSecrets = previousSecrets ?? []
        details.isDisabled = disabled == true
        var token = CredenceClient.StoredToken(
            id: id, name: name, subject: subject, scopes: scopes, createdAt: createdAt, createdBy: createdBy,
            expiresAt: expiresAt?.asExpiry ?? .distantFuture, isRevoked: revoked, role: role,
            usage: CredenceClient.Usage(lastUsedOn: lastUsedOn, trackedSince: useTrackedSince),
            apiKey: apiKey == true ? details : nil)
        token.blockedBy = blockedBy
        token.isSuspended = status == "suspended"
        return token
    }
}
