import JOSE

/// Writes a configuration as a file. The same configuration always gives the same text, so that a diff shows only real changes.
enum ConfigurationText {
    /// Fields with their default value are omitted.
    static func json(_ configuration: TrustConfiguration) -> JSON {
        var file: JSONObject = [
            "version": .integer(TrustConfiguration.formatVersion), "settings": .object(configuration.settings),
        ]
        for kind in ResourceKind.allCases {
            let entries: [ConfigurationEntry] = configuration[kind].filter { $0.unmanagedReason == nil }.sorted(
                by: precedes)
            file[kind.rawValue] = .array(entries.map { withoutDefaults($0.withListedRuleAudiences, kind.fields) })
        }
        return .object(file)
    }

    static func yaml(_ configuration: TrustConfiguration) -> String {
        let sections: [JSONObject.Member] = json(configuration).objectValue?.members ?? []
        return sections.map { lines($0.name, $0.value).joined(separator: "\n") }.joined(separator: "\n\n")
    }

    static func withoutDefaults(_ values: JSONObject, _ fields: [ResourceField]) -> JSON {
        var shown = JSONObject()
        // Version 0.8.0 has the opposite default for `restricted`.
        for field in fields where values[field.name] != field.defaultValue || field.name == "restricted" {
            if field.type == .rules, let rules = values[field.name]?.arrayValue?.compactMap(\.objectValue) {
                shown[field.name] = .array(rules.map { withoutDefaults($0, ResourceKind.ruleFields) })
            } else {
                shown[field.name] = values[field.name]
            }
        }
        return .object(shown)
    }

    /// Clients may share a name. Their scopes decide before their IDs, which differ from cluster to cluster.
    private static func precedes(_ first: ConfigurationEntry, _ second: ConfigurationEntry) -> Bool {
        if first.name != second.name { return first.name < second.name }
        let firstScopes = first.texts("scopes")
        let secondScopes = second.texts("scopes")
        if firstScopes != secondScopes { return firstScopes.lexicographicallyPrecedes(secondScopes) }
        return first.id < second.id
    }

    private static func lines(_ name: String, _ value: JSON) -> [String] {
        let key: String = BlockYAML.quoted(name) + ":"
        switch value {
        case .object where name == "claims": return [key + " " + inline(value)]
        case .object(let object) where !object.isEmpty: return [key] + lines(object).map { "  " + $0 }
        case .array(let elements) where elements.contains(where: { $0.objectValue != nil }):
            return [key] + elements.flatMap(listItemLines)
        case .string(let text) where ["certificate", "ca", "crl_ca"].contains(name) && text.hasPrefix("-----BEGIN"):
            return [key + " |"] + text.split(separator: "\n").map { "  " + $0 }
        default: return [key + " " + inline(value)]
        }
    }

    private static func lines(_ object: JSONObject) -> [String] { object.members.flatMap { lines($0.name, $0.value) } }

    private static func listItemLines(_ item: JSON) -> [String] {
        lines(item.objectValue ?? JSONObject()).enumerated().map { position, line in
            let indentation = position == 0 ? "  - " : "    "
            return indentation + line
        }
    }

    /// A value on one line.
    static func inline(_ value: JSON) -> String {
        switch value {
        case .string(let text) where TemplateValue.missingValues.contains(text): value.encodedString
        case .string(let text): BlockYAML.quoted(text)
        case .array(let elements): "[" + elements.map(inline).joined(separator: ", ") + "]"
        case .object(let object):
            "{" + object.members.map { "\(BlockYAML.quoted($0.name)): \(inline($0.value))" }.joined(separator: ", ")
                + "}"
        default: value.encodedString
        }
    }
}
