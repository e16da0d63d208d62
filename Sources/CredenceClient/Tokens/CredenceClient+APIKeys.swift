import HTTPTypes

#if canImport(FoundationEssentials)
    public import FoundationEssentials
#else
    public import Foundation
#endif

extension CredenceClient {
    /// A new or rotated API key. Its description does not contain the key.
    public struct IssuedAPIKey: Sendable {
        private let secret: Secret

        /// The key's ID, which you can log and use to rotate or revoke the key. A rotation does not change it.
        public let id: String
        /// When the key expires, or nil if it does not.
        public let expiresAt: Date?
        /// After a rotation, the earlier secrets that are still valid.
        public var previousSecrets: [PreviousSecret] = []
        /// After a rotation, false if a member may still accept a secret that has ended.
        public var isEffectiveEverywhere: Bool?

        /// The key itself. The cluster cannot return it again.
        public var key: String { secret.value }

        /// Creates a key, for example in an application's own test double.
        public init(key: String, id: String, expiresAt: Date? = nil) {
            secret = Secret(key)
            self.id = id
            self.expiresAt = expiresAt
        }
    }

    /// A secret that a rotation replaced, and that is still valid.
    public struct PreviousSecret: Sendable, Hashable, Decodable {
        /// The last four characters of the secret, or nil if they are unknown.
        public let lastFour: String?
        /// When the secret stops working.
        public let expiresAt: Date
        /// The day of its last reported use since the rotation, in UTC.
        public let lastUsedOn: Date?
    }

    /// What the cluster stores about an API key, in addition to the fields of every ``StoredToken``.
    public struct APIKeyDetails: Sendable, Hashable {
        /// The last four characters of the key, or nil if they are unknown.
        public let lastFour: String?
        /// The services at which the key is valid.
        public let audiences: [String]
        /// The value of the claim `metadata`.
        public let metadata: [String: JSONValue]
        /// The earlier secrets that are still valid.
        public var previousSecrets: [PreviousSecret] = []
        /// True if members reject the key until it is enabled again.
        public var isDisabled: Bool = false
        /// When the last of the earlier secrets stops working.
        public let previousExpiresAt: Date?

        /// Creates the details, for example in an application's own test double.
        public init(
            lastFour: String? = nil, audiences: [String] = [], metadata: [String: JSONValue] = [:],
            previousExpiresAt: Date? = nil
        ) {
            self.lastFour = lastFour
            self.audiences = audiences
            self.metadata = metadata
            self.previousExpiresAt = previousExpiresAt
        }
    }

    /// Creates an API key. Verify, list and revoke it like any stored token.
    ///
    /// If the response is lost, the retry fails with ``CredenceError/Code/conflict``, because the cluster cannot
    /// return the same key twice. Find its ID with ``storedTokens(unusedSince:)``, and rotate it.
    ///
    /// - Parameters:
    ///   - name: The name of the key in ``storedTokens(unusedSince:)``.
    ///   - subject: The customer or workload that the key identifies.
    ///   - scopes: The scopes that the key grants.
    ///   - audiences: The services at which the key is valid. At least one is required.
    ///   - lifetime: The time until the key expires, in whole seconds. By default, it expires only if a role or a
    ///     setting limits lifetimes.
    ///   - prefix: The start of the key, before the underscore. The default is `crd`.
    ///   - metadata: Up to 1 KiB of data, which a verification returns as the claim `metadata`.
    public func createAPIKey(
        named name: String, subject: String, scopes: [String], audiences: [String], lifetime: Duration? = nil,
        prefix: String? = nil, metadata: [String: JSONValue] = [:]
    ) async throws -> IssuedAPIKey {
        if let lifetime, lifetime < .seconds(1) {
            throw CredenceError(.invalidRequest, "the lifetime must be at least one second, or nil")
        }
        // The member waits for the other members before it responds, because a member that lacks the key rejects it.
        var request = MemberRequest(.change, .post, "/1.0/tokens")
        try request.setBody([
            "api_key": true, "name": .string(name), "subject": .string(subject), "scopes": .strings(scopes),
            "audience": .strings(audiences), "expires_in": lifetime.map { .integer($0.components.seconds) },
            "prefix": prefix.map(JSONValue.string), "metadata": metadata.isEmpty ? nil : .object(metadata),
        ])
        request.expectedWait = Self.everywhereWait
        return try await api.send(request) { try $0.metadata(IssuedAPIKeyBody.self).key }
    }

    /// Replaces an API key with a new one that has the same ID and the same permissions.
    ///
    /// - Parameters:
    ///   - id: The key's ID.
    ///   - overlap: How long the current secret remains valid, in whole seconds. Zero ends all earlier secrets.
    ///   - prefix: The start of the new key. The default is the current prefix.
    public func rotateAPIKey(
        id: String, overlap: Duration = .zero, prefix: String? = nil
    ) async throws -> IssuedAPIKey {
        var request = MemberRequest(.change, .post, "/1.0/tokens/\(try MemberRequest.segment(id))/rotate")
        try request.setBody([
            "overlap_seconds": overlap == .zero ? nil : .integer(overlap.components.seconds),
            "prefix": prefix.map(JSONValue.string),
        ])
        request.expectedWait = Self.everywhereWait
        return try await api.send(request) { try $0.metadata(IssuedAPIKeyBody.self).key }
    }
}

private struct IssuedAPIKeyBody: Decodable {
    let token: String
    let id: String
    let expiresAt: Date?

    let previousSecrets: [CredenceClient.PreviousSecret]?
    let effectiveEverywhere: Bool?

    var key: CredenceClient.IssuedAPIKey {
        var key = CredenceClient.IssuedAPIKey(key: token, id: id, expiresAt: expiresAt?.asExpiry)
        key.previousSecrets = previousSecrets ?? []
        key.isEffectiveEverywhere = effectiveEverywhere
        return key
    }
}

extension Date {
    /// 9999-01-01T00:00:00Z in Unix seconds.
    private static let startOfYear9999: TimeInterval = 253_370_764_800

    /// Nil for a date in the year 9999 or later, which the API uses for a key that does not expire.
    var asExpiry: Date? { timeIntervalSince1970 < Self.startOfYear9999 ? self : nil }
}
