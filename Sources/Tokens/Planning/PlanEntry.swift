/// One line of a plan: a credential, a class of unnamed tokens, or another source of access.
package struct PlanEntry: Sendable, Equatable {
    package let kind: String
    /// Empty if the entry has no ID.
    package var id: String = ""
    package let summary: String
    package var remedy: Remedy?
    /// More than 1 for an API key that also stands for similar keys, which were too many to list.
    package private(set) var count: Int = 1
    /// Whether a revocation stops this entry in a way that no undo reverses.
    package internal(set) var isPermanent: Bool = false

    package init(kind: String, id: String = "", summary: String, remedy: Remedy? = nil) {
        self.kind = kind
        self.id = id
        self.summary = summary
        self.remedy = remedy
    }

    /// - Parameter note: says why the item is listed.
    init(_ item: AccessItem, note: String = "") {
        var summary: String = "\(Self.label(of: item)) \"\(item.name)\""
        if let subject: String = item.subject { summary += " of \(subject)" }
        if case .blocked = item.standing { summary += " (\(TokenStatus(item.standing).rawValue), not permanently)" }
        self.init(kind: item.kind.rawValue, id: item.id, summary: summary + note, remedy: Self.remedy(for: item))
        count = item.count
    }

    private static func label(of item: AccessItem) -> String {
        switch item.kind {
        case .token: "Token"
        case .certificate: item.isDeleted ? "Removed certificate" : "Certificate"
        case .oauthClient: "OAuth client"
        case .addToken: "Enrollment token"
        // Only a join token for ephemeral verifiers has no expiry.
        case .joinToken: item.expiresAt == nil ? "All ephemeral verifiers and their join token" : "Join token"
        case .importedKey: "Imported secret"
        case .authority: "Trusted CA"
        case .issuer: "Issuer"
        case .role: "Role"
        case .member: item.isVerifier ? "Verifier" : "Member"
        }
    }

    private static func remedy(for item: AccessItem) -> Remedy {
        switch item.kind {
        case .token, .certificate, .oauthClient, .addToken, .joinToken, .importedKey: .revoke(item.id)
        case .authority: .remove(.authority, item.id)
        case .issuer: .remove(.issuer, item.name)
        case .role: .remove(.role, item.name)
        case .member: item.isVerifier ? .remove(.member, item.name) : .removeKeyHolder(item.name)
        }
    }
}

extension [PlanEntry] {
    /// Keeps the first entry for each resource.
    package var distinct: [PlanEntry] {
        var seen: Set<[String]> = []
        return filter { seen.insert([$0.kind, $0.id]).inserted }
    }

    /// The permanent entries in words, such as `1 OAuth client and 2 join tokens`. Nil if there are none.
    package var permanentLoss: String? {
        var counts: [String: Int] = [:]
        for entry in self where entry.isPermanent { counts[entry.kind, default: 0] += entry.count }
        var phrases: [String] = Self.nouns.compactMap { kind, noun in
            counts[kind].map { "\($0) \($0 == 1 ? noun.one : noun.many)" }
        }
        phrases += Self.classes.filter { counts[$0.key] != nil }.map(\.value)
        guard let last: String = phrases.popLast() else { return nil }
        return phrases.isEmpty ? last : phrases.joined(separator: ", ") + " and " + last
    }

    private static let nouns: KeyValuePairs<String, (one: String, many: String)> = [
        "token": ("token or API key", "tokens or API keys"), "client": ("OAuth client", "OAuth clients"),
        "add_token": ("enrollment token", "enrollment tokens"), "join_token": ("join token", "join tokens"),
    ]
    /// The other classes of unnamed tokens depend on an entry that is counted.
    private static let classes: KeyValuePairs<String, String> = [
        "key_tokens": "the tokens of the key", "issuer_tokens": "the tokens of the issuer",
        "descendant_tokens": "the unnamed tokens that the owner issued",
    ]
}
