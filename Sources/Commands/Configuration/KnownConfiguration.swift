import JOSE
import TrustStore

/// Tells which parts of a cluster's configuration this version can read from a file. A later member may have more
/// settings and choices. `export` omits those, and `apply` leaves them alone.
enum KnownConfiguration {
    static func settings(among all: JSONObject) -> JSONObject {
        JSONObject(uniqueMembers: all.members.filter(includes))
    }

    static func includes(_ entry: ConfigurationEntry) -> Bool {
        for field in entry.kind.fields {
            if case .choice(let choices) = field.type, !choices.contains(entry.text(field.name)) { return false }
        }
        let knowsPermissions = entry.texts("allow").allSatisfy { RolePermission(rawValue: $0) != nil }
        let knowsRules = entry.rules.allSatisfy { ($0["version"]?.integerValue ?? 0) <= IssuerRule.newestVersion }
        return knowsPermissions && knowsRules
    }

    private static func includes(_ setting: JSONObject.Member) -> Bool {
        guard let definition = ClusterSetting(rawValue: setting.name) else { return false }
        guard case .words(let words) = definition.bounds else { return true }
        return words.contains(setting.value.stringValue ?? "")
    }
}
