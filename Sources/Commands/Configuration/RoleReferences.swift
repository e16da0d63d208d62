import JOSE
import TrustStore

/// Finds the scopes that would name a missing role. Such a scope grants nothing, and prevents the creation of that role.
enum RoleReferences {
    static func problems(after changes: [PlannedChange], in cluster: TrustConfiguration) -> [ConfigurationProblem] {
        let roleChanges: [PlannedChange] = changes.filter { $0.entry?.kind == .roles }
        let removed = Set<String>(roleChanges.compactMap(\.removed?.name))
        let created: [String] = roleChanges.compactMap(\.created?.name)
        let roles = Set<String>(cluster[.roles].map(\.name) + created).subtracting(removed)

        var problems: [ConfigurationProblem] = []
        var changedPaths: Set<String> = []
        for change in changes {
            var known: Set<String> = roles
            let entry: ConfigurationEntry
            switch change {
            case .settings: continue
            case .remove(let old):
                changedPaths.insert(old.path)
                continue
            case .create(let new): entry = new
            case .update(let old, let new):
                changedPaths.insert(old.path)
                // A scope that the cluster already has without its role is not the fault of this change.
                known.formUnion(names(in: old).subtracting(removed))
                entry = new
            }
            problems += names(in: entry).subtracting(known).sorted().map { problem(entry, lacking: $0) }
        }
        for entry in cluster[.clients] + cluster[.issuers] where !changedPaths.contains(entry.path) {
            problems += names(in: entry).intersection(removed).sorted().map { problem(entry, lacking: $0) }
        }
        return problems
    }

    private static func names(in entry: ConfigurationEntry) -> Set<String> {
        let scopes: [String] =
            entry.kind == .clients ? entry.texts("scopes") : entry.rules.flatMap { $0["scopes"]?.texts ?? [] }
        return Set(scopes.compactMap(RoleScope.name(in:)))
    }

    private static func problem(_ entry: ConfigurationEntry, lacking role: String) -> ConfigurationProblem {
        ConfigurationProblem(
            place: entry.place(of: "scopes"),
            message:
                "\(entry.label) has the scope \(Table.printable(RoleScope.of(role))), but that role would not exist; add the role, or change the scope"
        )
    }
}
