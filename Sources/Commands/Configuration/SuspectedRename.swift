import Notation
import TrustStore

/// A plan removes a client or a role, and creates one with similar access.
struct SuspectedRename {
    private let old: ConfigurationEntry
    private let new: ConfigurationEntry

    static func all(in changes: [PlannedChange]) -> [SuspectedRename] {
        var created: [[String]: [ConfigurationEntry]] = [:]
        for entry in changes.compactMap(\.created) {
            for action in actions(of: entry) { created[action, default: []].append(entry) }
        }
        // A commit that renames a resource can also edit it, so one common action and target are enough.
        return changes.compactMap(\.removed).compactMap { old in
            let candidates = actions(of: old).lazy.flatMap { [created] in created[$0] ?? [] }
            return candidates.first { shareTarget(old, $0) }.map { SuspectedRename(old: old, new: $0) }
        }
    }

    var text: String {
        let advice: String =
            old.kind == .clients
            ? "To keep its secret, first run `credence client edit \(ShellWord.quoted(old.id)) --name NEW`"
            : "A role cannot be renamed"
        return "\(old.label) is removed, and \(new.label) is created with similar access. \(advice)"
    }

    private static func actions(of entry: ConfigurationEntry) -> [[String]] {
        guard entry.kind == .clients || entry.kind == .roles else { return [] }
        return entry.texts(entry.kind == .clients ? "scopes" : "allow").map { [entry.kind.rawValue, $0] }
    }

    private static func shareTarget(_ first: ConfigurationEntry, _ second: ConfigurationEntry) -> Bool {
        func covers(_ wide: ConfigurationEntry, _ narrow: ConfigurationEntry) -> Bool {
            targets(of: narrow).contains { RolePattern.matches($0, anyOf: targets(of: wide)) }
        }
        return covers(first, second) || covers(second, first)
    }

    private static func targets(of entry: ConfigurationEntry) -> [String] {
        let listed: [String] = entry.texts("audiences") + entry.texts("subjects")
        return listed.isEmpty ? [Audiences.cluster] : listed
    }
}
