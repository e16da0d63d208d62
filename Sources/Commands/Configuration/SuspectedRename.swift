import Notation
import TrustStore

/// A plan removes a client or a role, and creates one with similar access.
struct SuspectedRename {
    private let old: ConfigurationEntry
    private let new: ConfigurationEntry

    static func all(in changes: [PlannedChange]) -> [SuspectedRename] {
        var created: [[String]: ConfigurationEntry] = [:]
        for entry in changes.compactMap(\.created) {
            for grant in grants(of: entry) { created[grant] = entry }
        }
        return changes.compactMap(\.removed).compactMap { old in
            grants(of: old).compactMap { created[$0] }.first.map { SuspectedRename(old: old, new: $0) }
        }
    }

    var text: String {
        let advice: String =
            old.kind == .clients
            ? "To keep its secret, first run `credence client edit \(ShellWord.quoted(old.id)) --name NEW`"
            : "A role cannot be renamed"
        return "\(old.label) is removed, and \(new.label) is created with similar access. \(advice)"
    }

    /// A commit that renames a resource can also edit it, so one common grant is enough.
    private static func grants(of entry: ConfigurationEntry) -> [[String]] {
        guard entry.kind == .clients || entry.kind == .roles else { return [] }
        let isClient: Bool = entry.kind == .clients
        let targets: [String] = entry.texts("audiences") + (isClient ? [] : entry.texts("subjects"))
        return entry.texts(isClient ? "scopes" : "allow").flatMap { action in
            (targets.isEmpty ? [Audiences.cluster] : targets).map { [entry.kind.rawValue, action, $0] }
        }
    }
}
