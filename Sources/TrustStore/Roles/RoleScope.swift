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
    package static func isNeverDelegated(_ scope: String) -> Bool { scope == "admin" || isRole(scope) }
}
