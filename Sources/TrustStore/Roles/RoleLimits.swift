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
    package func allowsLess(than old: RoleLimits) -> Bool {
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
        for permission in [RolePermission.tokens, .certificates, .revoke, .clients] where allow.contains(permission) {
            guard !subjects.isEmpty else {
                throw .invalid("subjects", "must not be empty for a role that allows \(permission.rawValue)")
            }
        }
        for permission in [RolePermission.tokens, .clients] where allow.contains(permission) && audiences.isEmpty {
            throw .invalid("audiences", "must not be empty for a role that allows \(permission.rawValue)")
        }
    }
}
