internal import Crypto
internal import HashTreeCollections
internal import Intake
package import TrustStore

/// Finds what a text identifies. It understands every identifier that Credence shows for a credential.
package struct Resolver: Sendable {
    let view: TokenView
    let now: Int64
    /// The caller's roles, or nil for a caller that may see everything.
    let roles: [RoleRecord]?
    /// Every item that the caller may see, except for stored tokens.
    let items: [AccessItem]

    package init(in view: TokenView, at now: Int64, roles: [RoleRecord]? = nil) {
        self.view = view
        self.now = now
        self.roles = roles
        items = view.accessItems(at: now).filter { Self.isVisible($0, to: roles, in: view.state) }
    }

    /// Applies the rules for ambiguity. The text is ambiguous if more than one match remains.
    ///
    /// - Parameters:
    ///   - kind: restricts the result to one kind.
    ///   - acceptsUnseen: accepts an ID of which the cluster has no record.
    ///   - withDescendants: keeps revoked credentials as candidates if they could issue others.
    package func resolve(
        _ text: String, kind: Match.Kind? = nil, acceptsUnseen: Bool = false, withDescendants: Bool = false
    ) -> [Match] {
        if kind == .certificate, let certificate = try? Certificate(pem: text) {
            let entry: TrustedCertificateRecord? = RenewalPermit.entry(ofLostRenewal: certificate, in: view.state)
            return resolve(
                entry?.fingerprint ?? certificate.fingerprint, kind: kind, acceptsUnseen: acceptsUnseen,
                withDescendants: withDescendants)
        }
        var found: [Match] = matches(of: text, kind: kind)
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
        let preferred: [Match] = Self.preferred(found) { $0.works || withDescendants && canIssue($0) }
        // An owner includes the tokens that have its name as both their name and their subject.
        let owners: [String] = preferred.filter { $0.kind == .owner }.map(\.id)
        return preferred.filter { $0.subject.map(owners.contains) != true }
    }

    /// The stored tokens that a text identifies. This uses indexes, and needs no scan.
    package static func storedTokens(
        _ text: String, in view: TokenView, at now: Int64, where isVisible: (NamedTokenRecord) -> Bool
    ) -> [NamedTokenRecord] {
        let identifier = Identifier(text)
        let records: [NamedTokenRecord] =
            view.state.namedTokens[identifier.id].map { [$0] } ?? Array(view.state.tokens(withNameOrID: text))
        let found: [Match] = records.filter(isVisible).compactMap { record in
            let item: AccessItem = view.judged(view.item(of: record), at: now)
            return Match(item, way: identifier.wayByID(to: item, in: view.state) ?? .name)
        }
        return preferred(found, isActive: \.works).compactMap { view.state.namedTokens[$0.id] }
    }

    /// Everything that the text identifies, sorted by kind and ID.
    func matches(of text: String, kind: Match.Kind? = nil) -> [Match] {
        let identifier = Identifier(text)
        var found: [Match] = secrets(identifier) + credentials(identifier, kind: kind) + signers(identifier)
        if found.allSatisfy({ !$0.way.isUnique }) { found += tracedClient(identifier) }
        let subjects: [String] = [text] + view.state.issuers.keys.map { "\($0):\(text)" }
        found += subjects.compactMap { owner($0, way: $0 == text ? .name : .subjectWithoutIssuer) }
        return found.filter { kind == nil || $0.kind == kind }.sorted {
            ($0.kind.rawValue, $0.id) < ($1.kind.rawValue, $1.id)
        }
    }

    /// An ID wins over a name, and an active credential wins over one that is revoked or expired.
    private static func preferred(_ matches: [Match], isActive: (Match) -> Bool) -> [Match] {
        let unique: [Match] = matches.filter(\.way.isUnique)
        let candidates: [Match] = unique.isEmpty ? matches : unique
        let active: [Match] = candidates.filter(isActive)
        return active.isEmpty ? candidates : active
    }

    private func canIssue(_ match: Match) -> Bool { match.principal(in: view.state) != nil }

    // MARK: Kinds of identifier

    private func secrets(_ identifier: Identifier) -> [Match] {
        let bytes = Array(((try? PastedToken.jws(in: identifier.text)) ?? identifier.text).utf8)
        let verdict: Verdict = TokenVerifier.verify(bytes.span, in: view, now: now)
        switch verdict {
        case .accepted(let token), .rejected(_, let token?):
            guard isVisible(token.subject) else { return [] }
            var match = Match(
                kind: .token, id: token.tokenID, name: view.state.namedTokens[token.tokenID]?.name ?? "", way: .secret,
                subject: token.subject, token: token)
            if case .rejected(let reason, _) = verdict {
                match.works = ![.tokenRevoked, .subjectRevoked, .expired].contains(reason)
            }
            return [match]
        case .rejected(_, nil):
            let hash: [UInt8] = ClientSecretHash.of(identifier.id)
            return items.filter {
                $0.kind == .oauthClient && view.state.oauthClients[$0.id]?.secretHashes(at: now).contains(hash) == true
            }.compactMap { Match($0, way: .secret) }
        }
    }

    private func credentials(_ identifier: Identifier, kind: Match.Kind?) -> [Match] {
        // A renewed entry stands for its earlier certificates, even after it is deleted.
        let certificates: [AccessItem] = items.filter {
            $0.kind == .certificate && identifier.wayByID(to: $0, in: view.state) != nil
        }
        let hasEntry: Bool = certificates.contains { !$0.isDeleted }
        let superseded: [String?] = certificates.filter { $0.firstFingerprint != $0.id }.map(\.firstFingerprint)
        let withID: [NamedTokenRecord] = [view.state.namedTokens[identifier.id]].compactMap(\.self)
        let named: [NamedTokenRecord] = view.state.tokens(withNameOrID: identifier.text).filter {
            $0.id != identifier.id
        }
        return (items + visibleItems(of: withID + named)).compactMap { item in
            if let way = identifier.wayByID(to: item, in: view.state) {
                return item.isDeleted && (hasEntry || superseded.contains(item.id))
                    ? nil : Match(view.judged(item, at: now), way: way)
            }
            // Other names identify their owner, unless the caller asks for one kind.
            let isNamed: Bool =
                item.kind == .token || item.kind == .joinToken
                ? item.name == identifier.text
                : kind != nil && !item.isDeleted && identifier.isOwner(of: item, in: view.state)
            return isNamed ? Match(view.judged(item, at: now), way: .name) : nil
        }
    }

    private func signers(_ identifier: Identifier) -> [Match] {
        guard roles == nil else { return [] }
        var found: [Match] = []
        if let key = view.state.signingKeys[identifier.id] {
            // Users choose the ID of a key that they import, so only a thumbprint wins over names.
            let isThumbprint: Bool = key.kid.utf8.count == 43 && TokenIDText.isStandard(key.kid)
            found.append(
                Match(
                    kind: .key, id: key.kid, name: key.algorithm.rawValue, way: isThumbprint ? .id : .name,
                    works: !key.isRetired(at: now)))
        }
        for key in view.state.importedKeys.values where key.id == identifier.id || key.name == identifier.text {
            found.append(
                Match(kind: .key, id: key.id, name: key.name ?? "", way: key.id == identifier.id ? .id : .name))
        }
        if let issuer = view.state.issuers[identifier.text] {
            found.append(Match(kind: .issuer, id: issuer.name, name: issuer.name, way: .name))
        }
        return found
    }

    /// An owner is known from a stored credential of its own, or from something that it issued or changed.
    private func owner(_ name: String, way: Match.Way) -> Match? {
        guard isVisible(name) else { return nil }
        let identifier = Identifier(name)
        let own: [AccessItem] =
            items.filter { identifier.isOwner(of: $0, in: view.state) }
            + visibleItems(of: view.state.tokens(ofSubject: name))
        let works: Bool =
            own.contains { view.judged($0, at: now).standing == .works }
            || view.state.importedKeys.keys.contains { VerifiedToken.importedSubject(keyID: $0) == name }
            || own.isEmpty && identifier.fingerprint == nil && isTraced(name)
        return own.isEmpty && !works ? nil : Match(kind: .owner, id: name, name: name, way: way, works: works)
    }

    /// A client that was removed. A fingerprint is not matched in this way, because its entry may have been renewed since.
    private func tracedClient(_ identifier: Identifier) -> [Match] {
        guard OAuthClientID.isValid(identifier.id), isTraced(identifier.id) else { return [] }
        return [Match(kind: .client, id: identifier.id, name: "", way: .id)]
    }

    private func unseen(_ identifier: Identifier, kind: Match.Kind?) -> Match? {
        guard roles == nil else { return nil }
        if let fingerprint = identifier.fingerprint, kind ?? .certificate == .certificate {
            return Match(kind: .certificate, id: fingerprint, name: "", way: .format)
        }
        guard TokenIDText.isStandard(identifier.id), kind ?? .token == .token else { return nil }
        return Match(kind: .token, id: identifier.id, name: "", way: .format)
    }

    private func isTraced(_ name: String) -> Bool {
        guard roles == nil else { return false }
        let principal: String = Principal.digest(of: name)
        func isIn(_ trace: IssuanceTrace) -> Bool { trace.steps.contains { $0.principal == principal } }
        return items.contains { isIn($0.trace) } || view.state.trustChanges.contains { isIn($0.trace) }
            || view.state.oneTokenOfEachIssuer.contains { isIn($0.trace) }
    }

    // MARK: Roles

    func visibleItems(of tokens: some Sequence<NamedTokenRecord>) -> [AccessItem] {
        tokens.map(view.item).filter { Self.isVisible($0, to: roles, in: view.state) }
    }

    private func isVisible(_ owner: String) -> Bool {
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

extension Match {
    fileprivate init?(_ item: AccessItem, way: Way) {
        guard let kind = Kind(item.kind) else { return nil }
        self.init(
            kind: kind, id: item.id, name: item.name, way: way, works: item.standing == .works, subject: item.subject)
    }
}
