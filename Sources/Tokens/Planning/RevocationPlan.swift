internal import Crypto
internal import HashTreeCollections
internal import JOSE
internal import Notation
internal import TrustStore

/// What a revocation stops, and what it leaves working. A blocked credential is listed as if it worked, because it can
/// work again.
package struct RevocationPlan: Sendable {
    package let stops: [PlanEntry]
    package let stillWorks: [PlanEntry]
    package let warnings: [String]
    /// The warnings about the holder's identities that the cluster cannot find. They are among `warnings`.
    let identityWarnings: [String]
    /// The stored credentials in `stops`.
    package let loss: CredentialLoss
    /// Whether this view already rejects everything that the revocation is meant to stop.
    package let isEnforced: Bool
    package let graph: AccessGraph

    /// - Parameter isApplied: true after the revocation. Everything that works is then listed in `stillWorks`.
    package init(of revocation: AccessRevocation, in view: TokenView, at now: Int64, isApplied: Bool = false) {
        let holder: Match = revocation.holder
        let graph: AccessGraph = revocation.graph(in: view, at: now)
        self.graph = graph
        func isVisible(_ item: AccessItem) -> Bool {
            Resolver.isVisible(item.stored, to: revocation.roles, in: view.state)
        }

        let remaining: [AccessItem] = graph.items.filter { !$0.standing.hasEnded && isVisible($0) }
        let included: [AccessItem] = remaining.filter(revocation.includes)
        isEnforced = included.isEmpty && Self.isRevoked(holder, in: view, at: now)

        var stopping: [AccessItem] = []
        var permanence: Permanence?
        if !isApplied {
            stopping = included + Self.dependents(of: included, holder, in: view, at: now).filter(isVisible)
            permanence = Permanence(of: revocation, graph: graph, in: view, at: now)
        }
        let authority = AuthorityRevocation(of: revocation, in: view, at: now)
        let unnamedTokens: [PlanEntry] = Self.unnamedTokens(of: revocation, graph, stopping, in: view.state)
        stops = Self.stops(classes: authority.stops + unnamedTokens, items: stopping, permanence: permanence)
        loss = CredentialLoss(of: stopping, in: view.state, isPermanent: permanence?.isTotal == true && !isEnforced)

        var working: [PlanEntry] = authority.stillWorks
        // `roles` is nil for an administrator.
        if revocation.roles == nil {
            working += Self.limits(of: revocation, in: view, at: now)
            working += Exposure(of: revocation, graph: graph, in: view, at: now).entries
        }
        working += Self.outsideRole(graph.items.filter { !$0.standing.hasEnded && !isVisible($0) })
        let otherIdentities = OtherIdentities(of: revocation, in: view, at: now)
        working += otherIdentities.entries
        // Tokens come last, because there can be very many. Blocked ones follow those that work.
        working += remaining.filter { $0.kind != .token }.map { PlanEntry($0) }
        let tokens: [AccessItem] = remaining.filter { $0.kind == .token }
        working += tokens.filter { $0.standing == .works }.map { PlanEntry($0) }
        working += tokens.filter { $0.standing != .works }.map { PlanEntry($0) }
        stillWorks = Self.entries(working, except: stopping)

        identityWarnings = otherIdentities.warnings
        warnings =
            Self.warnings(about: holder, in: view, at: now) + authority.warnings + otherIdentities.warnings
            + Self.crlWarnings(for: revocation, graph, in: view, at: now)
            + Self.namesakeWarnings(for: revocation, in: view, at: now)
    }

    /// Keeps one entry for each resource. What the revocation stops needs no further action.
    private static func stops(classes: [PlanEntry], items: [AccessItem], permanence: Permanence?) -> [PlanEntry] {
        func stopped(_ entry: PlanEntry, isPermanent: Bool?) -> PlanEntry {
            var stopped: PlanEntry = entry
            stopped.remedy = nil
            stopped.isPermanent = isPermanent ?? false
            return stopped
        }
        var entries: [PlanEntry] = classes.map { stopped($0, isPermanent: permanence?.applies(toClass: $0.kind)) }
        entries += items.map { stopped(PlanEntry($0), isPermanent: permanence?.applies(to: $0)) }
        return entries.distinct
    }

    /// Keeps one entry for each resource that is not among the items.
    private static func entries(_ entries: [PlanEntry], except items: [AccessItem]) -> [PlanEntry] {
        let excluded = Set(items.map { [$0.kind.rawValue, $0.id] })
        return entries.distinct.filter { !excluded.contains([$0.kind, $0.id]) }
    }

    // MARK: Whether the revocation is enforced

    private static func isRevoked(_ holder: Match, in view: TokenView, at now: Int64) -> Bool {
        let state: TrustState = view.state
        return switch holder.kind {
        case .owner: state.broadRevocations[RevocationTarget.name(ofSubject: holder.id)] != nil
        case .client: state.oauthClients[holder.id] == nil
        case .token: state.revokedTokens.contains(holder.id) || hasExpired(token: holder, in: view, at: now)
        case .certificate: view.revocation(ofCertificate: holder.id) != nil
        case .key: isRemovedOrRetired(key: holder.id, in: state, at: now)
        case .issuer: state.broadRevocations[RevocationTarget.name(ofIssuer: holder.id)] != nil
        // These have no revocation record. They are removed, and `isEnforced` checks that no item remains.
        case .addToken, .joinToken: true
        }
    }

    private static func isRemovedOrRetired(key id: String, in state: TrustState, at now: Int64) -> Bool {
        guard state.importedKeys[id] == nil else { return false }
        guard let key = state.signingKeys[id] else { return true }
        return key.isRetired(at: now)
    }

    /// False for an API key, whose expiry is not final.
    private static func hasExpired(token holder: Match, in view: TokenView, at now: Int64) -> Bool {
        if let token: VerifiedToken = holder.token { return view.standing(of: token, at: now) == .expired }
        guard let record: NamedTokenRecord = view.state.namedTokens[holder.id] else { return false }
        return view.standing(of: record, at: now) == .expired
    }

    // MARK: What the revocation stops

    /// Stored tokens that are valid only as long as one of these certificates or clients is, or the holder's token.
    private static func dependents(of items: [AccessItem], _ holder: Match, in view: TokenView, at now: Int64)
        -> [AccessItem]
    {
        let state: TrustState = view.state
        var certificates = Set(items.filter { $0.kind == .certificate }.map(\.id))
        if holder.kind == .certificate { certificates.insert(holder.id) }
        let clients = Set(items.filter { $0.kind == .oauthClient }.map(\.id))

        var tokens: [NamedTokenRecord] = certificates.flatMap {
            state.tokens(boundTo: $0) + state.tokens(ofSubject: $0)
        }
        // Only a token that a client obtained has origin claims. A subject that equals the client's ID is not enough.
        tokens += clients.flatMap {
            state.tokens(ofSubject: state.oauthClients[$0]?.subject ?? $0).filter { $0.originClaims != nil }
        }
        // An exchange keeps the subject.
        if holder.kind == .token, let subject: String = holder.subject {
            tokens += state.tokens(ofSubject: subject).filter { record in
                guard record.originClaims != nil else { return false }
                return StoredTokenRules.token(of: record, in: view, at: now)?.lineage.tokenIDs.contains(holder.id)
                    == true
            }
        }
        var seenIDs: Set<String> = []
        return tokens.filter { seenIDs.insert($0.id).inserted }
            .map { view.judged(view.item(of: $0), at: now) }
            .filter { !$0.standing.hasEnded }
            .sorted { $0.id < $1.id }
    }

    /// The credentials that the revocation stops although they are not stored. Most entries stand for a class of tokens.
    private static func unnamedTokens(
        of revocation: AccessRevocation, _ graph: AccessGraph, _ stopping: [AccessItem], in state: TrustState
    ) -> [PlanEntry] {
        let holder: Match = revocation.holder
        var entries: [PlanEntry] = []
        func add(_ kind: String, _ summary: String) {
            entries.append(PlanEntry(kind: kind, id: holder.id, summary: summary))
        }
        switch holder.kind {
        case .owner, .client:
            add("subject_tokens", "All tokens issued so far with the subject \(holder.tokenSubject(in: state))")
        case .key: add("key_tokens", "All tokens signed with the key \(holder.id)")
        case .issuer: add("issuer_tokens", "All tokens that the issuer \(holder.id) has issued so far")
        // If `stopping` already lists the token, it needs no second entry.
        case .token where stopping.first?.id != holder.id:
            add("token", "Token \(holder.id)" + (holder.subject.map { " of \($0)" } ?? ""))
        case .certificate where stopping.isEmpty:
            let name: String? = holder.certificate?.subjectCommonName.map(QuotedText.quoted)
            add("certificate", "Certificate \(holder.id)" + (name.map { " of \($0)" } ?? ""))
        case .token, .certificate, .addToken, .joinToken: break
        }
        let canBeExchanged = holder.kind == .token && state.namedTokens[holder.id]?.apiKey == nil
        let stopsClients: Bool = stopping.contains { $0.kind == .certificate || $0.kind == .oauthClient }
        if canBeExchanged || stopsClients {
            let summary: String =
                holder.kind == .token
                ? "All tokens obtained in exchange for it"
                : "All tokens that the listed certificates and clients signed, obtained or are bound to"
            add("derived_tokens", summary)
        }
        let isOnlyAuthority: Bool = state.authorities[holder.id] != nil && state.certificates[holder.id] == nil
        if revocation.extent != .own, !graph.sources.isEmpty, !isOnlyAuthority {
            let period: String = revocation.since > 0 ? " since \(RFC3339.text(revocation.since))" : ""
            add(
                "descendant_tokens",
                "All tokens that \(holder.subject ?? holder.id) issued\(period), directly or through other credentials")
        }
        return entries
    }
}
