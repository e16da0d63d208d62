/// One line of a plan: a credential, a class of unnamed tokens, or another source of access.
package struct PlanEntry: Sendable, Equatable {
    package let kind: String
    /// Empty if the entry has no ID.
    package var id: String = ""
    package let summary: String
    package var remedy: Remedy?
    /// See `AccessItem.count`.
    package private(set) var count: Int = 1

    package init(kind: String, id: String = "", summary: String, remedy: Remedy? = nil) {
        self.kind = kind
        self.id = id
        self.summary = summary
        self.remedy = remedy
    }

    /// - Parameter note: says why the item is listed.
    init(_ item: AccessItem, note: String = "") {
        let (label, remedy): (String, Remedy) =
            switch item.kind {
            case .token: ("Token", .revoke(item.id))
            case .certificate: (item.isDeleted ? "Removed certificate" : "Certificate", .revoke(item.id))
            case .oauthClient: ("OAuth client", .revoke(item.id))
            case .addToken: ("Enrollment token", .revoke(item.id))
            case .joinToken:
                (
                    item.expiresAt == nil ? "All ephemeral verifiers and their join token" : "Join token",
                    .revoke(item.id)
                )
            case .importedKey: ("Imported secret", .revoke(item.id))
            case .authority: ("Trusted CA", .remove(.authority, item.id))
            case .issuer: ("Issuer", .remove(.issuer, item.name))
            case .role: ("Role", .remove(.role, item.name))
            case .member:
                item.isVerifier ? ("Verifier", .remove(.member, item.name)) : ("Member", .removeKeyHolder(item.name))
            }
        let subject: String = item.subject.map { " of \($0)" } ?? ""
        var summary: String = "\(label) \"\(item.name)\"\(subject)"
        if case .blocked = item.standing { summary += " (\(TokenStatus(item.standing).rawValue), not permanently)" }
        self.init(kind: item.kind.rawValue, id: item.id, summary: summary + note, remedy: remedy)
        count = item.count
    }
}

extension [PlanEntry] {
    /// Keeps the first entry for each resource.
    package var distinct: [PlanEntry] {
        var seen: Set<[String]> = []
        return filter { seen.insert([$0.kind, $0.id]).inserted }
    }
}
