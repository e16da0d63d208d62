import Bodies
import Commands
import JOSE
import Notation
import TrustStore

/// Describes audit log entries in sentences, for a terminal.
struct ChangeText {
    /// Any other field that the sentence lacks is appended to it, so a new field needs no change here.
    private static let omittedFields: Set<String> = [
        "cluster", "member", "token_ids", "prefix", "last_four", "everything", "keeps_api_keys",
    ]
    private static let timeFields: Set<String> = ["expires_at", "before", "since", "revoke_before"]
    private static let nameFieldsByIDField: [(id: String, name: String)] = [
        ("member", "name"), ("member", "member_name"), ("client", "name"), ("fingerprint", "name"),
        ("token_id", "name"),
    ]

    /// Many entries have only an ID, whose name is in another entry.
    private var namesByID: [String: String] = [:]

    /// - Parameter entries: Oldest first.
    init(entries: [Body<AuditEntryFields>]) {
        for entry in entries where entry.outcome != "refused" {
            for fields in Self.nameFieldsByIDField {
                guard let id = entry.summary[fields.id]?.stringValue,
                    let name = entry.label.tokenName ?? entry.summary[fields.name]?.stringValue
                else { continue }
                namesByID[id] = name
            }
            if let id: String = CertificateMention(summary: entry.summary).fingerprints.first, namesByID[id] == nil {
                namesByID[id] = entry.targetName
            }
        }
    }

    var columns: [Table.Column<Body<AuditEntryFields>>] {
        [
            .init("INDEX", \.index),
            .init("TIME", \.time),
            .init("KIND", \.kind).optional(priority: 1),
            .init("AUTH METHOD") { $0.actor?[\.method] }.optional(),
            .init("ADDRESS") { $0.actor?[\.address] }.optional(),
            .init("CHANGE") { .string(text(of: $0)) }.preferring(width: 60),
        ]
    }

    func text(of entry: Body<AuditEntryFields>) -> String {
        var summary = JSONObject(entry.summary.members.filter { $0.value != .null }.map { ($0.name, $0.value) })
        if summary["subject"] == nil, let subject = entry.label.tokenSubject { summary["subject"] = .string(subject) }
        if let name: String = summary["authority"]?.stringValue.flatMap({ namesByID[$0] }) {
            summary["authority"] = .string(name)
        }
        if let subject: JSON = summary["subject"], summary["client"] != nil {
            summary["client"] = subject
            summary["subject"] = nil
        }
        if let subject: String = summary["subject"]?.stringValue, let person: String = entry.targetName,
            CertificateMention(summary: summary).fingerprints.isEmpty, entry.actor?.id != subject
        {
            summary["subject"] = .string(person.hasPrefix(subject) ? person : "\(subject) (\(person))")
        }
        if summary["count"] == nil, let ids = summary["token_ids"]?.arrayValue {
            summary["count"] = .integer(Int64(ids.count))
        }
        var template = ChangeTemplate.of(kind: entry.kind, summary: summary) ?? "made a change (\(entry.kind))"
        // The subject of a token that is not stored can be unknown.
        if summary["subject"] == nil { template = template.replacing(" of {subject}", with: "") }
        let actor = template.first?.isLowercase == true ? Self.actor(of: entry) + " " : ""
        let parts = [actor + filled(template, from: summary)] + details(of: summary, missingFrom: template)
        return Self.outcomePrefix(of: entry) + parts.joined(separator: "; ")
    }

    private func filled(_ template: String, from summary: JSONObject) -> String {
        let parts = template.split(omittingEmptySubsequences: false) { $0 == "{" || $0 == "}" }.map(String.init)
        return parts.enumerated().map { position, part in
            let isField = !position.isMultiple(of: 2)
            guard isField else { return part }
            guard let value = summary[part] else { return "(unknown)" }
            if part == "voters", let ids = value.arrayValue?.compactMap(\.stringValue) {
                return ids.map { namesByID[$0] ?? $0 }.joined(separator: ", ")
            }
            let text = Self.text(of: value, field: part)
            let isID = Self.nameFieldsByIDField.contains { $0.id == part }
            guard isID, let id = value.stringValue, let name = namesByID[id] else { return text }
            return summary["name"] == nil ? "\(text) (\(name))" : text
        }.joined()
    }

    private func details(of summary: JSONObject, missingFrom template: String) -> [String] {
        summary.members
            .filter { !Self.omittedFields.contains($0.name) && !template.contains("{\($0.name)}") }
            .map { "\($0.name): \(Self.text(of: $0.value, field: $0.name))" }
    }

    private static func text(of value: JSON, field: String) -> String {
        if timeFields.contains(field), let seconds = value.integerValue {
            return seconds == StoredAPIKey.neverExpiresAt ? "never" : RFC3339.text(seconds)
        }
        if field == "settings", let settings = value.objectValue {
            return settings.members.map { "\($0.name)=\(Table.cell($0.value))" }.joined(separator: ", ")
        }
        return field == "subject" ? Table.cell(value) : shortened(Table.cell(value))
    }

    /// Shortens a fingerprint to a prefix that the commands accept.
    private static func shortened(_ text: String) -> String {
        let isFingerprint = text.utf8.count == 64 && text.allSatisfy(\.isHexDigit)
        return isFingerprint ? String(text.prefix(12)) : text
    }

    private static func actor(of entry: Body<AuditEntryFields>) -> String {
        guard let actor = entry.actor else { return "cluster" }
        let name = actor.name ?? shortened(actor.id)
        return actor.role.map { "\(name) (role \($0))" } ?? name
    }

    /// The outcome comes first, because the sentence reads as if the change had been applied.
    private static func outcomePrefix(of entry: Body<AuditEntryFields>) -> String {
        switch entry.outcome {
        case "refused": "REJECTED (\(entry.code ?? "unknown")): "
        case "repeated": "Repeated request: "
        default: ""
        }
    }
}
