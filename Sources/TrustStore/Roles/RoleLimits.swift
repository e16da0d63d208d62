import JOSE

/// What a role allows, and for which subjects, scopes, audiences and projects.
package struct RoleLimits: Sendable, Equatable {
    /// The most patterns of each kind.
    package static let patternsMax: Int = 16

    package var allow: [RolePermission] = []
    package var subjects: [String] = []
    package var scopes: [String] = []
    package var audiences: [String] = []
    package var projects: [String] = []
    /// The longest lifetime of a token or certificate. Zero means that only the cluster's limits apply.
    package var secondsMax: Int64 = 0

    package init(
        allow: [RolePermission], subjects: [String] = [], scopes: [String] = [], audiences: [String] = [],
        projects: [String] = [], secondsMax: Int64 = 0
    ) {
        self.allow = allow
        self.subjects = subjects
        self.scopes = scopes
        self.audiences = audiences
        self.projects = projects
        self.secondsMax = secondsMax
    }

    /// Validates the limits without a cluster.
    package func check() throws(CommandRefusal) { try checkFields() }

    /// Whether these limits drop a permission or a pattern of `old`, or shorten its maximum lifetime.
    func allowsLess(than old: RoleLimits) -> Bool {
        let dropsPermission: Bool = !old.allow.allSatisfy(allow.contains)
        let dropsPattern: Bool =
            subjects.lacksAny(of: old.subjects) || scopes.lacksAny(of: old.scopes)
            || audiences.lacksAny(of: old.audiences) || projects.lacksAny(of: old.projects)
        let shortensLifetime: Bool = secondsMax != 0 && (old.secondsMax == 0 || secondsMax < old.secondsMax)
        return dropsPermission || dropsPattern || shortensLifetime
    }
}

extension RoleLimits: Record {
    init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("allow", &allow)
        visit("subjects", &subjects, .rolePatterns)
        visit("scopes", &scopes, .roleScopePatterns)
        visit("audiences", &audiences, .rolePatterns)
        visit("projects", &projects, .rolePatterns)
        visit("expires_in_max", &secondsMax, .span)
    }

    func checkWhole() throws(CommandRefusal) {
        guard !allow.isEmpty, Set(allow).count == allow.count else {
            throw .invalid("allow", "must list one or more permissions, each at most once")
        }
        for permission in [RolePermission.tokens, .certificates, .revoke] where allow.contains(permission) {
            guard !subjects.isEmpty else {
                throw .invalid("subjects", "must not be empty for a role that allows \(permission.rawValue)")
            }
        }
        if allow.contains(.tokens), audiences.isEmpty {
            throw .invalid("audiences", "must not be empty for a role that allows tokens")
        }
    }
}

/// The scope through which a caller holds a role.
package enum RoleScope {
    private static let prefix: String = "role:"

    package static func of(_ name: String) -> String { prefix + name }

    package static func isRole(_ scope: String) -> Bool { scope.utf8.starts(with: prefix.utf8) }

    /// Nil for any other scope.
    package static func name(in scope: String) -> String? {
        isRole(scope) ? String(decoding: scope.utf8.dropFirst(prefix.utf8.count), as: UTF8.self) : nil
    }

    /// No role can issue these scopes, whatever its patterns are.
    static func isNeverDelegated(_ scope: String) -> Bool { scope == "admin" || isRole(scope) }
}

extension Rule<[String]> {
    static var rolePatterns: Self {
        Self { (patterns, field) throws(CommandRefusal) in
            guard patterns.count <= RoleLimits.patternsMax else {
                throw .invalid(field, "must contain at most \(RoleLimits.patternsMax) patterns")
            }
            for pattern in patterns {
                guard (1...ClaimPattern.bytesMax).contains(pattern.utf8.count) else {
                    throw .invalid(field, "must contain patterns of 1 to \(ClaimPattern.bytesMax) bytes")
                }
                try Check.text(pattern, field)
            }
        }
    }

    /// A wildcard can only follow a prefix such as `shop:`, so it never matches one of the standard scopes.
    static var roleScopePatterns: Self {
        Self { (patterns, field) throws(CommandRefusal) in
            try Self.rolePatterns.check(patterns, field)
            for pattern in patterns {
                guard ScopeToken.isValid(pattern) else {
                    throw .invalid(field, "must contain printable ASCII without spaces, quotes or backslashes")
                }
                guard !RoleScope.isNeverDelegated(pattern) else {
                    throw .invalid(field, "must not contain admin or a scope that begins with role:")
                }
                let prefix: Substring.UTF8View = pattern.utf8.prefix { $0 != UInt8(ascii: "*") }
                let hasWildcard: Bool = prefix.count < pattern.utf8.count
                let hasTextAndColon: Bool = prefix.dropFirst().contains(UInt8(ascii: ":"))
                if hasWildcard, !hasTextAndColon {
                    throw .invalid(field, "must have text and a colon before any wildcard, as in shop:*")
                }
            }
        }
    }
}
