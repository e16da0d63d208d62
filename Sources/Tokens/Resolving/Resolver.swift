internal import HashTreeCollections
internal import Intake
package import TrustStore

/// Finds what a text identifies. It understands every identifier that Credence shows for a credential.
package struct Resolver: Sendable {
    let view: TokenView
    let now: Int64
    /// The caller's roles, or nil for a caller that may see everything.
    let roles: [RoleRecord]?
    /// Every item that the caller may see, except for stored tokens and certificates.
    let items: [StoredItem]
    private let certificates: CertificateItems

    /// The most stored tokens that one name matches.
    static let namesakesMax: Int = 1_000

    package init(in view: TokenView, at now: Int64, roles: [RoleRecord]? = nil) {
        self.view = view
        self.now = now
        self.roles = roles
        items = view.accessItems.filter { Self.isVisible($0, to: roles, in: view.state) }
        certificates = CertificateItems(in: view, at: now)
    }

    /// Every item that the caller may see, except for stored tokens. This reads every certificate.
    var allItems: [StoredItem] { certificates.all.filter(isVisible) + items }

    /// The items that the caller may see and that the text can identify, except for stored tokens.
    func candidates(for identifier: Identifier) -> [StoredItem] {
        certificates.items(certificates.candidates(for: identifier)).filter(isVisible) + items
    }

    private func isVisible(_ item: StoredItem) -> Bool { Self.isVisible(item, to: roles, in: view.state) }

    /// Returns the matches that remain after the rules of precedence. Several matches mean that the user must choose,
    /// unless they are secrets or certificates that the text itself contains.
    ///
    /// - Parameters:
    ///   - kind: restricts the result to one kind.
    ///   - acceptsUnseen: accepts an ID of which the cluster has no record.
    ///   - withDescendants: keeps revoked credentials as candidates if they could issue others.
    package func resolve(
        _ text: String, kind: Match.Kind? = nil, acceptsUnseen: Bool = false, withDescendants: Bool = false
    ) -> [Match] {
        // A text that contains a certificate or a key is only searched for secrets. It is never a name or an ID.
        if text.contains("-----BEGIN"), LeakedText(text).hasPEM {
            return secrets(among: Self.candidates(in: text)).filter { kind == nil || $0.kind == kind }
        }
        var found: [Match] = matches(of: text, kind: kind)

        // A leak can have revoked secrets beside valid ones, and some revocations can be undone.
        let foundSecrets: [Match] = found.filter { $0.way == .secret }
        if foundSecrets.count > 1 { return foundSecrets }

        if found.isEmpty, kind == nil || kind == .certificate { found = authorities(Identifier(text)) }
        found.removeAll { exceedsEarlierRevocation($0, of: text, kind: kind) }

        // A name must not hide the ID of a token or certificate that is not stored.
        let hasUniqueMatch: Bool = found.contains(where: \.way.isUnique)
        if !hasUniqueMatch, let unseen: Match = unseen(Identifier(text), kind: kind) {
            if acceptsUnseen { return [unseen] }
            return found.isEmpty ? [] : found + [unseen]
        }

        if let owners: [Match] = ownersOfAddress(text, among: found) { return owners }
        if kind == .owner {
            // The exact name wins over the same name at an issuer, and over the people who share it as an address.
            let isAddress: Bool = found.contains { $0.way == .address }
            let takesTextLiterally = (acceptsUnseen && !isAddress) || found.contains { $0.way == .name }
            if takesTextLiterally { found.removeAll { $0.way != .name } }
            // An API key is never taken as a subject, because the ID of a match must not be a secret.
            if found.isEmpty, acceptsUnseen, isVisible(text), !view.isAPIKey(text) {
                return [Match(kind: .owner, id: text, name: text, way: .format)]
            }
        }
        return omittingTokensOfEquivalentOwners(preferred(found, withDescendants: withDescendants), named: text)
    }

    /// An ID wins over a name, and an active credential wins over one that is revoked or expired. It does not win
    /// over an API key of another subject that can work again.
    private func preferred(_ matches: [Match], withDescendants: Bool) -> [Match] {
        let unique: [Match] = matches.filter(\.way.isUnique)
        let candidates: [Match] = unique.isEmpty ? matches : unique
        let active: [Match] = candidates.filter { match in
            // An owner can have unnamed tokens, so it counts even if none of its stored credentials works.
            match.standing.isCurrent || match.kind == .owner || (withDescendants && canIssue(match))
        }
        guard !active.isEmpty else { return candidates }
        let activeSubjects = Set<String>(active.filter { $0.kind == .token }.compactMap(\.subject))
        let keysOfOthers: [Match] = candidates.filter { match in
            guard !activeSubjects.isEmpty, match.kind == .token, let token = view.state.namedTokens[match.id] else {
                return false
            }
            return Self.competes(token, withTokensOf: activeSubjects, in: view.state)
        }
        return active + keysOfOthers
    }

    /// If the text names both an owner and tokens that are equivalent to it, only the owner remains.
    private func omittingTokensOfEquivalentOwners(_ matches: [Match], named text: String) -> [Match] {
        let owners: [String] = matches.filter { $0.kind == .owner && isEquivalent(owner: $0.id, toTokensNamed: text) }
            .map(\.id)
        return matches.filter { match in
            guard let subject: String = match.subject else { return true }
            return !owners.contains(subject)
        }
    }

    /// Whether the match can appear in the issuance trace of another credential.
    private func canIssue(_ match: Match) -> Bool { match.principal(in: view.state) != nil }

    /// A match for a text that only has the format of a fingerprint or a token ID. A caller with roles gets none.
    private func unseen(_ identifier: Identifier, kind: Match.Kind?) -> Match? {
        guard roles == nil else { return nil }
        if let fingerprint = identifier.fingerprint, kind == nil || kind == .certificate {
            return Match(kind: .certificate, id: fingerprint, name: "", way: .format)
        }
        guard TokenIDText.isStandard(identifier.id), kind == nil || kind == .token else { return nil }
        return Match(kind: .token, id: identifier.id, name: "", way: .format)
    }

    // MARK: Roles

    /// Whether the caller may see the credentials of this owner.
    func isVisible(_ owner: String) -> Bool {
        guard let roles else { return true }
        return roles.contains { RolePattern.matches(owner, anyOf: $0.limits.subjects) }
    }

    /// A role sees what it may revoke.
    static func isVisible(_ item: StoredItem, to roles: [RoleRecord]?, in state: TrustState) -> Bool {
        guard let roles else { return true }
        return roles.contains { role in
            switch item.kind {
            case .token: !item.isDeleted && RolePattern.matches(item.owner, anyOf: role.limits.subjects)
            case .certificate: RolePattern.matches(item.owner, anyOf: role.limits.subjects)
            case .addToken: state.addTokens[item.id]?.roleID == role.id && role.allows(.certificates)
            case .oauthClient: state.oauthClients[item.id].map(role.mayRevoke) ?? false
            case .joinToken, .authority, .issuer, .importedKey, .member, .role: false
            }
        }
    }
}
