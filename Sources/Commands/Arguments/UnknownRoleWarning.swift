import Bodies
import TrustStore

/// Warns about a `role:NAME` scope that names no role. Such a scope is valid, but grants nothing.
enum UnknownRoleWarning {
    /// The change has already been made, so a failure to list the roles is not an error.
    static func print(for scopes: [String], _ remote: Remote) async {
        guard scopes.contains(where: RoleScope.isRole),
            let roles: [Body<RoleFields>] = try? await remote.list(RoleCommand.path, by: \RoleFields.name)
        else { return }
        for line in lines(for: scopes, roleNames: roles.map(\.name)) { Terminal.error(line) }
    }

    static func lines(for scopes: [String], roleNames: [String]) -> [String] {
        let unknownNames = scopes.compactMap(RoleScope.name(in:)).filter { !roleNames.contains($0) }
        return unknownNames.map { name in
            "WARNING: there is no role named \"\(Table.printable(name))\", so its scope grants nothing; "
                + advice(for: name, roleNames: roleNames)
        }
    }

    private static func advice(for name: String, roleNames: [String]) -> String {
        guard let similar = roleNames.first(where: { ScopeMistake.isNear(name.lowercased(), $0) }) else {
            return "create the role before the credentials that hold it"
        }
        return "did you mean \(Table.printable(RoleScope.of(similar)))?"
    }
}
