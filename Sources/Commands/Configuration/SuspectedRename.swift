import JOSE

/// A plan removes a client or a role, and creates one with the same access.
struct SuspectedRename {
    private let old: ConfigurationEntry
    private let new: ConfigurationEntry

    static func all(in changes: [PlannedChange]) -> [SuspectedRename] {
        let created: [String: [ConfigurationEntry]] = Dictionary(
            grouping: changes.compactMap(\.created), by: access(of:))
        return changes.compactMap(\.removed).filter { $0.kind == .clients || $0.kind == .roles }.compactMap { old in
            created[access(of: old)]?.first.map { SuspectedRename(old: old, new: $0) }
        }
    }

    var text: String {
        let advice: String =
            old.kind == .clients
            ? "To rename it and keep its secret, set `client_id: \(Table.printable(old.id))` in the file"
            : "A role cannot be renamed"
        return "\(old.label) is removed, and \(new.label) is created with the same access. \(advice)"
    }

    private static func access(of entry: ConfigurationEntry) -> String {
        var values: JSONObject = entry.values
        values["name"] = nil
        values["client_id"] = nil
        return entry.kind.rawValue + JSON.object(values).encodedString
    }
}
