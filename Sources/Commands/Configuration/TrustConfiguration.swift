import JOSE
import TrustStore

/// What `export` writes and `apply` reads: the cluster settings, and the resources that grant access.
struct TrustConfiguration: Sendable {
    static let formatVersion: Int64 = 2
    /// Exports of this version omit `restricted` and a client's `audiences` where those grant the most.
    static let versionWithImpliedGrants: Int64 = 1

    var settings = JSONObject()
    var settingPlaces: [String: FilePlace] = [:]
    /// A kind that is absent has no section in the files, so `apply` does not manage it.
    var entries: [ResourceKind: [ConfigurationEntry]] = [:]
    /// The patterns of `manages` for each section. A section without an element is managed as a whole.
    var managedNames: [ResourceKind: [String]] = [:]
    var sectionPlaces: [ResourceKind: FilePlace] = [:]

    subscript(kind: ResourceKind) -> [ConfigurationEntry] { entries[kind] ?? [] }

    /// Whether the files must list this resource if it is to stay.
    func manages(_ entry: ConfigurationEntry) -> Bool {
        guard entries[entry.kind] != nil else { return false }
        return managedNames[entry.kind].map { RolePattern.matches(entry.name, anyOf: $0) } ?? true
    }

    /// Adds the content of another file, and returns the conflicts.
    mutating func merge(_ other: TrustConfiguration) -> [ConfigurationProblem] {
        var problems: [ConfigurationProblem] = []
        for (kind, place) in other.sectionPlaces {
            // The file without patterns would extend pruning to the whole section.
            if let first: FilePlace = sectionPlaces[kind],
                (managedNames[kind] == nil) != (other.managedNames[kind] == nil)
            {
                let message: String =
                    "\(kind.rawValue) is also at \(first), and only one of these files has manages; set it in both or in neither"
                problems.append(ConfigurationProblem(place: place, message: message))
            }
            sectionPlaces[kind] = sectionPlaces[kind] ?? place
            if let patterns: [String] = other.managedNames[kind] { managedNames[kind, default: []] += patterns }
            entries[kind, default: []] += other[kind]
        }
        for name in other.settings.names {
            guard let place: FilePlace = other.settingPlaces[name] else { continue }
            settings[name] = other.settings[name]
            guard let first: FilePlace = settingPlaces.updateValue(place, forKey: name) else { continue }
            problems.append(ConfigurationProblem(place: place, message: "\(name) is also set at \(first)"))
        }
        return problems
    }
}
