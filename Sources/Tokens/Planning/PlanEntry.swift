internal import HashTreeCollections
internal import Intake
internal import Notation
internal import TrustStore

/// One line of a plan: a credential, a class of unnamed tokens, or another source of access.
package struct PlanEntry: Sendable, Equatable {
    package let kind: String
    /// Empty if the entry has no ID.
    package var id: String = ""
    package let summary: String
    /// The command that ends the access, or that shows what to review.
    package var command: String?

    package init(kind: String, id: String = "", summary: String, command: String? = nil) {
        self.kind = kind
        self.id = id
        self.summary = summary
        self.command = command
    }

    /// - Parameter note: says why the item is listed.
    init(_ item: AccessItem, note: String = "") {
        let (label, command): (String, String) =
            switch item.kind {
            case .token: ("Token", Self.command("revoke", item.id))
            case .certificate: (item.isDeleted ? "Removed certificate" : "Certificate", Self.command("revoke", item.id))
            case .oauthClient: ("OAuth client", Self.command("revoke", item.id))
            case .addToken: ("Enrollment token", Self.command("revoke", item.id))
            case .joinToken: ("Join token", Self.command("revoke", item.id))
            case .importedKey: ("Imported secret", Self.command("revoke", item.id))
            case .authority: ("Trusted CA", Self.command("authority remove", item.id))
            case .issuer: ("Issuer", Self.command("issuer remove", item.name))
            case .role: ("Role", Self.command("role remove", item.name))
            case .member: ("Member", Self.command("cluster remove", item.name) + " && " + Self.rotateCommand)
            }
        let subject: String = item.subject.map { " of \($0)" } ?? ""
        self.init(
            kind: item.kind.rawValue, id: item.id, summary: "\(label) \"\(item.name)\"\(subject)\(note)",
            command: command)
    }

    static let rotateCommand: String = "credence cluster rotate-secrets"

    package static func revokeCommand(_ kind: Match.Kind, _ id: String, isUnseen: Bool = false) -> String {
        command("revoke --kind \(kind.rawValue)\(isUnseen ? " --unseen" : "")", id)
    }

    static func command(_ words: String, _ operand: String) -> String {
        "credence \(words) \(operand.hasPrefix("-") ? "-- " : "")\(ShellWord.quoted(operand))"
    }

    static func auditCommand(kind: String? = nil, since: Int64) -> String {
        "credence audit list" + (kind.map { " --kind \($0)" } ?? "")
            + (since > 0 ? " --since \(RFC3339.text(since))" : "")
    }
}

extension [PlanEntry] {
    /// Keeps the first entry for each resource.
    package var distinct: [PlanEntry] {
        var seen: Set<[String]> = []
        return filter { seen.insert([$0.kind, $0.id]).inserted }
    }
}
