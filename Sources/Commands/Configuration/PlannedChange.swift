import Crypto
import Intake
import JOSE
import Notation

/// One step of `apply`.
enum PlannedChange: Sendable {
    /// Both objects contain only the settings that differ.
    case settings(old: JSONObject, new: JSONObject)
    case create(ConfigurationEntry)
    case update(old: ConfigurationEntry, new: ConfigurationEntry)
    case remove(ConfigurationEntry)

    /// A field whose value changes. A rule of an issuer counts as a field, and is null where it does not exist.
    struct Difference: Equatable {
        let field: String
        let old: JSON
        let new: JSON
    }

    var action: String {
        switch self {
        case .create: "create"
        case .settings, .update: "update"
        case .remove: "remove"
        }
    }

    /// The affected resource, or nil for the settings. For an update, it is the entry before the change.
    var entry: ConfigurationEntry? {
        switch self {
        case .settings: nil
        case .create(let entry), .update(let entry, _), .remove(let entry): entry
        }
    }

    var created: ConfigurationEntry? {
        if case .create(let entry) = self { entry } else { nil }
    }

    var removed: ConfigurationEntry? {
        if case .remove(let entry) = self { entry } else { nil }
    }

    /// What a removal ends permanently, because a resource that is created again has another identity.
    var permanentLoss: String? {
        switch removed?.kind {
        case .clients: "Its secret and its tokens stop working."
        case .roles: "The API keys and clients that were created through it stop working."
        case .issuers: "The sessions of its users end."
        case .certificates, .authorities, nil: nil
        }
    }

    /// A role's scopes are patterns, so users expect the same of a client's.
    var literalScopeNotice: String? {
        guard let entry, entry.kind == .clients, let scopes = differences.first(where: { $0.field == "scopes" }),
            let scope: String = scopes.new.texts.first(where: { $0.hasSuffix("*") && !scopes.old.texts.contains($0) })
        else { return nil }
        return "the scope \(Table.printable(scope)) of \(entry.label) is not a pattern, and grants no other scope"
    }

    /// The step in a message, such as `create client "portal"`.
    var title: String { "\(action) \(entry?.label ?? "settings")" }

    /// Whether the step can make a principal an administrator.
    var grantsAdmin: Bool {
        switch self {
        case .create(let new): AdminGrant.isMade(changing: nil, to: new)
        case .update(let old, let new): AdminGrant.isMade(changing: old, to: new)
        case .settings, .remove: false
        }
    }

    var differences: [Difference] {
        switch self {
        case .settings(let old, let new):
            new.members.map { Difference(field: $0.name, old: old[$0.name] ?? .null, new: $0.value) }
        case .update(let old, let new): Self.differences(old, new)
        case .remove: []
        case .create(let new):
            // The comparison with an entry that has only a name omits the fields with default values.
            Self.differences(ConfigurationEntry(new.kind, ["name": .string(new.name)]), new).map {
                Difference(field: $0.field, old: .null, new: $0.new)
            }
        }
    }

    /// The title, followed by one line for each difference.
    var text: String {
        var lines = [grantsAdmin ? "\(title) (grants admin)" : title]
        for difference in differences {
            var line = "    \(difference.field): "
            if difference.old != .null { line += shown(difference.old, difference.field) + " -> " }
            lines.append(line + shown(difference.new, difference.field))
        }
        if let permanentLoss { lines.append("    \(permanentLoss) This cannot be undone.") }
        return lines.joined(separator: "\n")
    }

    var json: JSONObject {
        var object: JSONObject = ["action": .string(action), "section": .string(entry?.kind.rawValue ?? "settings")]
        if let entry {
            object["name"] = .string(entry.name)
            if !entry.id.isEmpty { object["id"] = .string(entry.id) }
        }
        object["grants_admin"] = .bool(grantsAdmin)
        object["permanent"] = .bool(permanentLoss != nil)
        object["fields"] = .array(differences.map { ["field": .string($0.field), "old": $0.old, "new": $0.new] })
        return object
    }

    /// Shows certificates and keys by their fingerprints.
    private func shown(_ value: JSON, _ field: String) -> String {
        if field == "certificate", let entry { return "SHA-256 \(entry.id)" }
        if ["ca", "crl_ca"].contains(field), let file = try? CertificateFile(sent: value.stringValue ?? "") {
            return "[" + file.certificates.map { "SHA-256 \($0.fingerprint)" }.joined(separator: ", ") + "]"
        }
        if field == "keys", let file = try? PublicKeyFile(value) {
            return "[" + file.keys.map(Self.describe).joined(separator: ", ") + "]"
        }
        return value == .null ? "(none)" : ConfigurationText.inline(value)
    }

    /// The fingerprint is the hash of the public key in DER, as `openssl pkey -pubin -outform der | sha256sum` prints it.
    private static func describe(_ key: PublicKeyFile.Key) -> String {
        var details: [String] = []
        if let keyID = key.keyID { details.append("kid \(Table.printable(keyID))") }
        if let algorithm = key.algorithm { details.append(algorithm.rawValue) }
        let fingerprint = "SHA-256 \(Hex.encode(SHA256.hash(key.publicKey.spki)))"
        guard !details.isEmpty else { return fingerprint }
        return "\(fingerprint) (\(details.joined(separator: ", ")))"
    }

    private static func differences(_ old: ConfigurationEntry, _ new: ConfigurationEntry) -> [Difference] {
        let changed = new.values.members.filter { $0.name != "rules" && old.values[$0.name] != $0.value }
        let fields = changed.map { Difference(field: $0.name, old: old.values[$0.name] ?? .null, new: $0.value) }
        return fields + ruleDifferences(old.rules, new.rules)
    }

    private static func ruleDifferences(_ old: [JSON], _ new: [JSON]) -> [Difference] {
        func rule(_ name: String, in rules: [JSON]) -> JSON {
            guard let values = rules.first(where: { $0["name"] == .string(name) })?.objectValue else { return .null }
            return ConfigurationText.withoutDefaults(values, ResourceKind.ruleFields.filter { $0.name != "name" })
        }
        let oldNames: [String] = old.compactMap { $0["name"]?.stringValue }
        let newNames: [String] = new.compactMap { $0["name"]?.stringValue }
        let removedNames = oldNames.filter { !newNames.contains($0) }
        var result: [Difference] = []
        for name in newNames + removedNames {
            let difference = Difference(field: "rule \(name)", old: rule(name, in: old), new: rule(name, in: new))
            if difference.old != difference.new { result.append(difference) }
        }
        let isReordered = oldNames.filter(newNames.contains) != newNames.filter(oldNames.contains)
        if isReordered {
            result.append(Difference(field: "rule order", old: .strings(oldNames), new: .strings(newNames)))
        }
        return result
    }
}
