internal import Crypto
internal import HashTreeCollections
internal import Intake
internal import JOSE
package import TrustStore

/// Finds what a text identifies. It understands every identifier that Credence shows for a credential.
package struct Resolver: Sendable {
    let view: TokenView
    let now: Int64
    /// The caller's roles, or nil for a caller that may see everything.
    let roles: [RoleRecord]?
    /// Every item that the caller may see, except for stored tokens and certificates.
    private let items: [AccessItem]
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
    private func candidates(for identifier: Identifier) -> [AccessItem] {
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

    /// True if a text that names both an owner and some of its tokens needs no choice between them. That is the case if the
    /// owner has only one token, or no other stored credentials than those tokens.
    private func isEquivalent(owner: String, toTokensNamed name: String) -> Bool {
        let tokens: AnySequence<NamedTokenRecord> = view.state.tokens(ofSubject: owner)
        guard Self.current(tokens, view, now).count > 1 else { return true }
        let hasOtherToken: Bool = tokens.contains { $0.name != name && view.standing(of: $0, at: now).isCurrent }
        return !hasOtherToken && !hasItem(owner: owner)
    }

    /// Whether the owner has a certificate, a client or an enrollment token that has not ended.
    private func hasItem(owner: String) -> Bool {
        let identifier = Identifier(owner)
        return candidates(for: identifier).contains {
            identifier.isOwner(of: $0, in: view.state) && !view.judged($0, at: now).standing.hasEnded
        }
    }

    /// If a restore lost the renewal that issued this certificate, its entry has another fingerprint. Both are meant.
    private func resolve(_ certificate: Certificate) -> [Match] {
        let entry: TrustedCertificateRecord? = RenewalPermit.entry(ofLostRenewal: certificate, in: view.state)
        var found: [Match] = [entry?.fingerprint, certificate.fingerprint].compactMap(\.self).flatMap {
            resolve($0, kind: .certificate, acceptsUnseen: true)
        }
        for position in found.indices { found[position].isJoint = true }
        return found
    }

    /// A million keys can have the same name, so the result is limited.
    private static func current(_ tokens: some Sequence<NamedTokenRecord>, _ view: TokenView, _ now: Int64)
        -> [NamedTokenRecord]
    {
        Array(tokens.lazy.filter { view.standing(of: $0, at: now).isCurrent }.prefix(namesakesMax))
    }

    /// The stored tokens that a text identifies. This uses indexes, and needs no scan.
    package static func storedTokens(
        _ text: String, in view: TokenView, at now: Int64, where isVisible: (NamedTokenRecord) -> Bool
    ) -> [NamedTokenRecord] {
        if let record: NamedTokenRecord = Identifier.token(for: text, in: view.state) {
            return [record].filter(isVisible)
        }
        return withoutActuallyEscaping(isVisible) { isVisible in
            let named = view.state.tokens(withNameOrID: text).lazy.filter(isVisible)
            let active: [NamedTokenRecord] = current(named, view, now)
            return active.isEmpty ? Array(named.prefix(namesakesMax)) : active
        }
    }

    /// Everything that the text identifies, sorted by kind and ID.
    func matches(of text: String, kind: Match.Kind? = nil) -> [Match] {
        let identifier = Identifier(text)
        var found: [Match] =
            secrets(among: Self.candidates(in: text)) + credentials(identifier, kind: kind) + signers(identifier)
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

    package static func candidates(in text: String) -> [String] {
        (text.contains("-----BEGIN") ? [] : [PlainText.trimmed(text)]) + LeakedText.candidates(in: text)
            + LeakedText.certificates(in: text)
    }

    /// The credentials whose secrets are among the strings. No string is treated as a name or an ID.
    package func secrets(among candidates: [String]) -> [Match] {
        var hashed: [[UInt8]: AccessItem] = [:]
        for item in items {
            let client: OAuthClientRecord? = view.state.oauthClients[item.id]
            let hashes: [[UInt8]?] = [
                client?.secretHash, view.state.addTokens[item.id]?.secretHash,
                view.state.joinTokens[item.id]?.secretHash,
            ]
            for hash in hashes.compactMap(\.self) + (client?.secretHashes(at: now) ?? []) where !item.kind.isShared {
                hashed[hash] = item
            }
        }
        var seen: Set<String> = []
        return candidates.flatMap { (text: String) -> [Match] in
            if text.hasPrefix("-----BEGIN"), let certificate = try? Certificate(pem: text) {
                return resolve(certificate)
            }
            let hashes: [[UInt8]] = [
                ClientSecretHash.of(text), TokenSecretHash.ofEnrollment(text), TokenSecretHash.ofJoin(text),
            ]
            return (hashes.map { hashed[$0].flatMap { Match($0, way: .secret) } } + [token(withSecret: text)])
                .compactMap(\.self)
        }.filter { seen.insert($0.id).inserted }
    }

    private func token(withSecret text: String) -> Match? {
        let verdict: Verdict = TokenVerifier.verify(text.utf8.span, in: view, now: now)
        switch verdict {
        case .accepted(let token), .rejected(_, let token?):
            guard isVisible(token.subject) else { return nil }
            return Match(
                kind: .token, id: token.tokenID, name: view.state.namedTokens[token.tokenID]?.name ?? "", way: .secret,
                standing: view.standing(of: token, at: now), subject: token.subject,
                token: token)
        case .rejected(_, nil): return nil
        }
    }

    private func credentials(_ identifier: Identifier, kind: Match.Kind?) -> [Match] {
        let items: [AccessItem] = candidates(for: identifier)
        // A renewed entry stands for its earlier certificates, even after it is deleted.
        let certificates: [AccessItem] = items.filter {
            $0.kind == .certificate && identifier.wayByID(to: $0, in: view.state) != nil
        }
        let hasEntry: Bool = certificates.contains { !$0.isDeleted }
        let superseded: [String?] = certificates.filter { $0.firstFingerprint != $0.id }.map(\.firstFingerprint)
        let tokenID: String? = Identifier.token(for: identifier.text, in: view.state)?.id
        let tokens: [NamedTokenRecord] = Self.storedTokens(identifier.text, in: view, at: now) { isVisible($0.subject) }
        // A revoked token can have descendants that still work.
        let ended: [NamedTokenRecord] = view.state.tokens(withNameOrID: identifier.text).prefix(Self.namesakesMax)
            .filter { record in
                isVisible(record.subject) && !tokens.contains { $0.id == record.id }
            }
        return (items + (tokens + ended).map(view.item)).compactMap { item in
            if item.kind == .token, item.id == tokenID { return Match(view.judged(item, at: now), way: .id) }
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
                    standing: key.isRetired(at: now) ? .revoked : .works))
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
        let tokens: AnySequence<NamedTokenRecord> = view.state.tokens(ofSubject: name)
        // One token shows that the owner exists. If any token has not ended, it is one of those.
        let token: NamedTokenRecord? =
            tokens.first { !view.standing(of: $0, at: now).hasEnded } ?? tokens.first { _ in true }
        var own: [AccessItem] = candidates(for: identifier).filter { identifier.isOwner(of: $0, in: view.state) }
        if let token { own.append(view.item(of: token)) }
        let hasAccess: Bool =
            own.contains { !view.judged($0, at: now).standing.hasEnded }
            || view.state.importedKeys.keys.contains { VerifiedToken.importedSubject(keyID: $0) == name }
            || own.isEmpty && identifier.fingerprint == nil && isTraced(name)
        guard hasAccess || !own.isEmpty else { return nil }
        return Match(kind: .owner, id: name, name: name, way: way, standing: hasAccess ? .works : .revoked)
    }

    /// Whether the cluster knows this owner, and the owner was never revoked or has a credential that has not ended.
    func hasAccess(owner name: String) -> Bool {
        guard owner(name, way: .name) != nil else { return false }
        return view.state.broadRevocations[RevocationTarget.name(ofSubject: name)] == nil
            || view.state.tokens(ofSubject: name).contains { !view.standing(of: $0, at: now).hasEnded }
            || hasItem(owner: name)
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
            || view.state.certificateTraces.contains(where: isIn)
            || view.state.oneTokenOfEachIssuer.contains { isIn($0.trace) }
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

extension Match {
    fileprivate init?(_ item: AccessItem, way: Way) {
        guard let kind = Kind(item.kind) else { return nil }
        self.init(
            kind: kind, id: item.id, name: item.name, way: way, standing: item.standing, subject: item.subject)
    }
}
