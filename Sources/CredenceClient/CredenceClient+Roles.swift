import HTTPTypes

#if canImport(FoundationEssentials)
    public import FoundationEssentials
#else
    public import Foundation
#endif

extension CredenceClient {
    /// A role delegates part of the administration to callers that have the scope `role:NAME`.
    public struct Role: Sendable, Hashable, Identifiable {
        /// A group of operations that a role allows. Later versions may add permissions.
        public struct Permission: RawRepresentable, Sendable, Hashable {
            /// The permission's name in the HTTP API.
            public let rawValue: String

            /// Creates a permission from its name in the HTTP API.
            public init(rawValue: String) { self.rawValue = rawValue }

            /// Issue tokens, and list those that the role issued.
            public static let tokens = Permission(rawValue: "tokens")
            /// Issue restricted certificates, and list and remove those that the role issued.
            public static let certificates = Permission(rawValue: "certificates")
            /// Revoke the tokens and certificates of the role's subjects.
            public static let revoke = Permission(rawValue: "revoke")
            /// Read the audit log.
            public static let audit = Permission(rawValue: "audit")
            /// Download encrypted backups.
            public static let backup = Permission(rawValue: "backup")
        }

        /// What a role allows. Patterns can contain the wildcards `*` and `**`.
        public struct Limits: Sendable, Hashable {
            /// The allowed operations.
            public var permissions: [Permission]
            /// Patterns for the subjects of tokens and the names of certificates.
            public var subjects: [String]
            /// Patterns for the scopes of issued tokens.
            public var scopes: [String]
            /// Patterns for the audiences of issued tokens.
            public var audiences: [String]
            /// Patterns for the projects of issued certificates.
            public var projects: [String]
            /// The longest lifetime of an issued credential, in whole seconds. If nil, the cluster's limits apply.
            public var maximumLifetime: Duration?

            /// Creates the limits of a role.
            public init(
                permissions: [Permission], subjects: [String] = [], scopes: [String] = [], audiences: [String] = [],
                projects: [String] = [], maximumLifetime: Duration? = nil
            ) {
                self.permissions = permissions
                self.subjects = subjects
                self.scopes = scopes
                self.audiences = audiences
                self.projects = projects
                self.maximumLifetime = maximumLifetime
            }
        }

        /// A random ID. A new role with the same name has another ID.
        public let id: String
        /// The role's name.
        public let name: String
        /// What the role allows.
        public let limits: Limits
        /// When the role was created.
        public let createdAt: Date
        /// The caller that created the role.
        public let createdBy: String
        /// The cluster's warnings about the role. Only the result of a creation or an update has any.
        public let warnings: [String]

        /// Creates a role, for example in an application's own test double.
        public init(
            id: String, name: String, limits: Limits, createdAt: Date = Date(), createdBy: String = "",
            warnings: [String] = []
        ) {
            self.id = id
            self.name = name
            self.limits = limits
            self.createdAt = createdAt
            self.createdBy = createdBy
            self.warnings = warnings
        }
    }

    /// Lists the roles, sorted by name.
    public func roles() -> PagedList<Role> {
        PagedList(
            api: api, path: "/1.0/roles", query: [], cursor: { $0.name },
            read: { try $0.metadata([RoleBody].self).map(\.role) })
    }

    /// Returns one role.
    public func role(named name: String) async throws -> Role {
        try await api.send(MemberRequest(.read, .get, Self.path(ofRole: name))) { try $0.metadata(RoleBody.self).role }
    }

    /// Creates a role. It throws ``CredenceError/Code/conflict`` if the name is in use.
    @discardableResult
    public func createRole(named name: String, limits: Role.Limits) async throws -> Role {
        var request = MemberRequest(.change, .post, "/1.0/roles")
        var fields: [String: JSONValue?] = try limits.fields()
        fields["name"] = .string(name)
        try request.setBody(fields)
        return try await api.send(request) { try $0.metadata(RoleBody.self).role }
    }

    /// Reads a role, applies `update` to its limits, and stores the result. Tokens that were issued through the role
    /// and no longer fit its limits become invalid.
    ///
    /// It throws ``CredenceError/Code/conflict`` if another caller changes the role in the meantime.
    @discardableResult
    public func updateRole(named name: String, _ update: (inout Role.Limits) throws -> Void) async throws -> Role {
        let path: String = try Self.path(ofRole: name)
        let (role, version) = try await roleAndETag(at: path)
        var limits: Role.Limits = role.limits
        try update(&limits)
        var request = MemberRequest(.change, .patch, path)
        request.fields[.ifMatch] = version
        try request.setBody(limits.fields())
        return try await api.send(request) { try $0.metadata(RoleBody.self).role }
    }

    /// Removes a role, which invalidates the tokens that were issued through it.
    ///
    /// The certificates that it issued stay trusted. To find them, check ``TrustedCertificate/role`` first.
    /// If a response is lost, the retry can fail with ``CredenceError/Code/notFound`` and ``CredenceError/isOutcomeUnknown``.
    public func removeRole(named name: String) async throws {
        try await api.send(MemberRequest(.change, .delete, Self.path(ofRole: name))) { response in
            try response.requireSuccess()
        }
    }

    private func roleAndETag(at path: String) async throws -> (role: Role, eTag: String) {
        try await api.send(MemberRequest(.read, .get, path)) { response in
            let role: Role = try response.metadata(RoleBody.self).role
            guard let eTag = response.fields[.eTag] else {
                throw MemberResponse.Unusable(description: "HTTP \(response.status.code) without an ETag header")
            }
            return (role, eTag)
        }
    }

    private static func path(ofRole name: String) throws -> String {
        "/1.0/roles/\(try MemberRequest.segment(name))"
    }
}

extension CredenceClient.Role.Limits {
    fileprivate func fields() throws -> [String: CredenceClient.JSONValue?] {
        // The API uses 0 for no limit, so a shorter lifetime must not be rounded down to it.
        if let maximumLifetime, maximumLifetime < .seconds(1) {
            throw CredenceError(.invalidRequest, "the maximum lifetime must be at least one second, or nil")
        }
        return [
            "allow": .strings(permissions.map(\.rawValue)), "subjects": .strings(subjects), "scopes": .strings(scopes),
            "audiences": .strings(audiences), "projects": .strings(projects),
            "expires_in_max": .integer(maximumLifetime?.components.seconds ?? 0),
        ]
    }
}

private struct RoleBody: Decodable {
    let id: String
    let name: String
    let allow: [String]
    let subjects: [String]
    let scopes: [String]
    let audiences: [String]
    let projects: [String]
    let expiresInMax: Int64
    let createdAt: Date
    let createdBy: String
    let warnings: [String]?

    var role: CredenceClient.Role {
        let limits = CredenceClient.Role.Limits(
            permissions: allow.map(CredenceClient.Role.Permission.init), subjects: subjects, scopes: scopes,
            audiences: audiences, projects: projects, maximumLifetime: expiresInMax == 0 ? nil : .seconds(expiresInMax))
        return CredenceClient.Role(
            id: id, name: name, limits: limits, createdAt: createdAt, createdBy: createdBy, warnings: warnings ?? [])
    }
}
