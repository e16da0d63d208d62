import TrustStore

/// The permissions with which a role opens a route. Any one of them is enough.
struct RoleRequirement: Sendable, Equatable {
    static let tokens = anyOf(.tokens)
    static let certificates = anyOf(.certificates)
    static let revoke = anyOf(.revoke)
    static let audit = anyOf(.audit)
    static let backup = anyOf(.backup)
    static let introspect = anyOf(.introspect)
    static let clients = anyOf(.clients)
    static let anyPermission = RoleRequirement(permissions: RolePermission.allCases)
    /// The roles that issue or revoke credentials.
    static let credentials = anyOf(.tokens, .certificates, .revoke)

    let permissions: [RolePermission]

    static func anyOf(_ permissions: RolePermission...) -> RoleRequirement { RoleRequirement(permissions: permissions) }

    /// The value of `x-credence-role`.
    var documented: String { permissions.map(\.rawValue).joined(separator: " or ") }

    func isMet(by role: RoleRecord) -> Bool { permissions.contains(where: role.allows) }
}
