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
    let items: [AccessItem]
    private let certificates: CertificateItems

    /// The most stored tokens that one name matches.
    static let namesakesMax: Int = 1_000

    package init(in view: TokenView, at now: Int64, roles: [RoleRecord]? = nil) {
        self.view = view
        self.now = now
        self.roles = roles
        items = view.accessItems(at: now).filter { Self.isVisible($0, to: roles, in: view.state) }
        certificates = CertificateItems(in: view, at: now)
    }

    /// Every item that the caller may see, except for stored tokens. This reads every certificate.
    var allItems: [AccessItem] { certificates.all.filter(isVisible) + items }

    /// The items that the caller may see and that the text can identify, except for stored tokens.
    func candidates(for identifier: Identifier) -> [AccessItem] {
        certificates.items(certificates.candidates(for: identifier)).filter(isVisible) + items
    }

    private func isVisible(_ item: AccessItem) -> Bool { Self.isVisible(item, to: roles, in: view.state) }

    /// Applies the rules for ambiguity. See `[Match].isAmbiguous` for the result.
    ///
    /// - Parameters:
    ///   - kind: restricts the result to one kind.
    ///   - acceptsUnseen: accepts an ID of which the cluster has no record.
    ///   - withDescendants: keeps revoked credentials as candidates if they could issue others.
    package func resolve(
        _ text: String, kind: Match.Kind? = nil, acceptsUnseen: Bool = false, withDescendants: Bool = false
    ) -> [Match] {
        if !LeakedText.certificates(in: text).isEmpty {
            return secrets(among: Self.candidates(in: text)).filter { $0.kind == kind ?? $0.kind }
        }
        var found: [Match] = matches(of: text, kind: kind)
        // A leak can have revoked secrets beside valid ones, and some revocations can be undone.
        if case let secrets = found.filter({ $0.way == .secret }), secrets.count > 1 { return secrets }
        if !found.contains(where: \.way.isUnique), let unseen = unseen(Identifier(text), kind: kind) {
            // A name must not hide the ID of a token or certificate that is not stored.
            return acceptsUnseen ? [unseen] : found.isEmpty ? [] : found + [unseen]
        }
        if kind == .owner {
            if acceptsUnseen || found.contains(where: { $0.way == .name }) { found.removeAll { $0.way != .name } }
            if found.isEmpty, acceptsUnseen, isVisible(text), !view.isAPIKey(text) {
                return [Match(kind: .owner, id: text, name: text, way: .format)]
            }
        }
        // An owner can have unnamed tokens, so it counts even if none of its stored credentials works.
        let preferred: [Match] = Self.preferred(found) {
            $0.standing.isCurrent || $0.kind == .owner || withDescendants && canIssue($0)
        }
        let owners: [String] = preferred.filter { $0.kind == .owner && isEquivalent(owner: $0.id, toTokensNamed: text) }
            .map(\.id)
        return preferred.filter { $0.subject.map(owners.contains) != true }
    }

    /// An ID wins over a name, and an active credential wins over one that is revoked or expired.
    private static func preferred(_ matches: [Match], isActive: (Match) -> Bool) -> [Match] {
        let unique: [Match] = matches.filter(\.way.isUnique)
        let candidates: [Match] = unique.isEmpty ? matches : unique
        let active: [Match] = candidates.filter(isActive)
        return active.isEmpty ? candidates : active
    }

    private func canIssue(_ match: Match) -> Bool { match.principal(in: view.state) != nil }

    private func unseen(_ identifier: Identifier, kind: Match.Kind?) -> Match? {
        guard roles == nil else { return nil }
        if let fingerprint = identifier.fingerprint, kind ?? .certificate == .certificate {
            return Match(kind: .certificate, id: fingerprint, name: "", way: .format)
        }
        guard TokenIDText.isStandard(identifier.id), kind ?? .token == .token else { return nil }
        return Match(kind: .token, id: identifier.id, name: "", way: .format)
    }

    // MARK: Roles

    func isVisible(_ owner: String) -> Bool {
        roles?.contains { RolePattern.matches(owner, anyOf: $0.limits.subjects) } ?? true
    }

    /// A role sees what it may revoke.
    static func isVisible(_ item: AccessItem, to roles: [RoleRecord]?, in state: TrustState) -> Bool {
        roles?.contains { role in
            switch item.kind {
            case .token: !item.isDeleted && RolePattern.matches(item.owner, anyOf: role.limits.subjects)
            case .certificate: RolePattern.matches(item.owner, anyOf: role.limits.subjects)
            case .addToken: state.addTokens[item.id]?.roleID == role.id && role.allows(.certificates)
            case .oauthClient, .joinToken, .authority, .issuer, .importedKey, .member, .role: false
            }
        } ?? true
    }
}
