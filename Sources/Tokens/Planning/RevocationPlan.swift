internal import HashTreeCollections
internal import JOSE
internal import Notation
internal import TrustStore

/// What a revocation stops, and what it leaves working. A blocked credential is in both lists like one that works,
/// because it can work again.
package struct RevocationPlan: Sendable {
    package private(set) var stops: [PlanEntry] = []
    package private(set) var stillWorks: [PlanEntry] = []
    package private(set) var warnings: [String] = []
    /// Whether this view already rejects everything that the revocation is meant to stop.
    package let isEnforced: Bool
    package let graph: AccessGraph

    /// - Parameter isApplied: true after the revocation. Everything that works is then listed in `stillWorks`.
    package init(of revocation: AccessRevocation, in view: TokenView, at now: Int64, isApplied: Bool = false) {
        let holder: Match = revocation.holder
        graph = revocation.graph(in: view, at: now)
        func isVisible(_ item: AccessItem) -> Bool { Resolver.isVisible(item, to: revocation.roles, in: view.state) }
        let remaining: [AccessItem] = graph.items.filter { !$0.standing.hasEnded && isVisible($0) }
        let included: [AccessItem] = remaining.filter(revocation.includes)
        isEnforced = included.isEmpty && Self.isRevoked(holder, in: view, at: now)
        let stopping: [AccessItem] =
            isApplied ? [] : included + Self.dependents(of: included, holder, in: view, at: now).filter(isVisible)
        stops =
            (Self.unnamedTokens(of: revocation, graph, stopping, in: view.state) + stopping.map { PlanEntry($0) })
            .distinct
        for position in stops.indices { stops[position].remedy = nil }
        if revocation.roles == nil {
            stillWorks = Self.limits(of: revocation, in: view, at: now)
            stillWorks += Exposure(of: revocation, graph: graph, in: view, at: now).entries
        }
        if graph.items.contains(where: { !$0.standing.hasEnded && !isVisible($0) }) {
            stillWorks.append(
                PlanEntry(
                    kind: "outside_role",
                    summary:
                        "Related credentials that your role cannot revoke. Ask an administrator to repeat this revocation"
                ))
        }
        let others = OtherIdentities(of: revocation, in: view, at: now)
        stillWorks += others.entries
        // Tokens come last, because there can be very many.
        stillWorks += (remaining.filter { $0.kind != .token } + remaining.filter { $0.kind == .token }).map {
            PlanEntry($0)
        }
        let stopped = Set(stopping.map { [$0.kind.rawValue, $0.id] })
        stillWorks = stillWorks.distinct.filter { !stopped.contains([$0.kind, $0.id]) }
        warnings = Self.warnings(about: holder, in: view, at: now) + others.warnings
        let needsCRL: Bool = graph.items.contains {
            revocation.includes($0) && view.state.issuedCertificates[$0.id] != nil
        }
        if needsCRL, let delay: String = ClusterListDelay.warning(in: view.state, at: now) { warnings.append(delay) }
    }

    private static func isRevoked(_ holder: Match, in view: TokenView, at now: Int64) -> Bool {
        let state: TrustState = view.state
        return switch holder.kind {
        case .owner, .client: state.broadRevocations[RevocationTarget.name(ofSubject: holder.id)] != nil
        case .token: state.revokedTokens.contains(holder.id) || hasExpired(token: holder, in: view, at: now)
        case .certificate: view.revocation(ofCertificate: holder.id) != nil
        case .key: state.importedKeys[holder.id] == nil && state.signingKeys[holder.id]?.isRetired(at: now) != false
        case .issuer: state.broadRevocations[RevocationTarget.name(ofIssuer: holder.id)] != nil
        case .addToken, .joinToken: true
        }
    }

    /// False for an API key, whose expiry is not final.
    private static func hasExpired(token holder: Match, in view: TokenView, at now: Int64) -> Bool {
        if let token: VerifiedToken = holder.token { return view.standing(of: token, at: now) == .expired }
        guard let record: NamedTokenRecord = view.state.namedTokens[holder.id] else { return false }
        return view.standing(of: record, at: now) == .expired
    }

    /// Stored tokens that are valid only as long as one of these certificates or clients is.
    private static func dependents(of items: [AccessItem], _ holder: Match, in view: TokenView, at now: Int64)
        -> [AccessItem]
    {
        let certificates = Set(
            items.filter { $0.kind == .certificate }.map(\.id) + (holder.kind == .certificate ? [holder.id] : []))
        let clients = Set(items.filter { $0.kind == .oauthClient }.map(\.id))
        let tokens: [NamedTokenRecord] =
            certificates.flatMap { view.state.tokens(boundTo: $0) + view.state.tokens(ofSubject: $0) }
            + clients.flatMap { view.state.tokens(ofSubject: $0).filter { $0.originClaims != nil } }
        var seen: Set<String> = []
        return tokens.filter { seen.insert($0.id).inserted }.map { view.judged(view.item(of: $0), at: now) }.filter {
            !$0.standing.hasEnded
        }.sorted { $0.id < $1.id }
    }

    private static func unnamedTokens(
        of revocation: AccessRevocation, _ graph: AccessGraph, _ stopping: [AccessItem], in state: TrustState
    )
        -> [PlanEntry]
    {
        let holder: Match = revocation.holder
        var entries: [PlanEntry] = []
        func add(_ kind: String, _ summary: String) {
            entries.append(PlanEntry(kind: kind, id: holder.id, summary: summary))
        }
        switch holder.kind {
        case .owner, .client: add("subject_tokens", "All tokens issued so far with the subject \(holder.id)")
        case .key: add("key_tokens", "All tokens signed with the key \(holder.id)")
        case .issuer: add("issuer_tokens", "All tokens that the issuer \(holder.id) has issued so far")
        case .token where stopping.first?.id != holder.id:
            add("token", "Token \(holder.id)" + (holder.subject.map { " of \($0)" } ?? ""))
        case .certificate where stopping.isEmpty: add("certificate", "Certificate \(holder.id)")
        case .token, .certificate, .addToken, .joinToken: break
        }
        let canBeExchanged: Bool = holder.kind == .token && state.namedTokens[holder.id]?.apiKey == nil
        if canBeExchanged || stopping.contains(where: { $0.kind == .certificate || $0.kind == .oauthClient }) {
            add(
                "derived_tokens",
                holder.kind == .token
                    ? "All tokens obtained in exchange for it"
                    : "All tokens that the listed certificates and clients signed, obtained or are bound to")
        }
        if revocation.extent != .own, !graph.sources.isEmpty {
            let period: String = revocation.since > 0 ? " since \(RFC3339.text(revocation.since))" : ""
            add(
                "descendant_tokens",
                "All tokens that \(holder.subject ?? holder.id) issued\(period), directly or through other credentials")
        }
        return entries
    }

    /// What this kind of revocation cannot reach.
    private static func limits(of revocation: AccessRevocation, in view: TokenView, at now: Int64) -> [PlanEntry] {
        let holder: Match = revocation.holder
        var entries: [PlanEntry] = []
        if holder.kind == .issuer {
            entries.append(
                PlanEntry(
                    kind: "issuer", id: holder.id, summary: "New tokens of the issuer \(holder.id)",
                    remedy: .remove(.issuer, holder.id)))
        }
        if holder.kind == .owner, holder.id.hasPrefix("uid:") {
            entries.append(
                PlanEntry(
                    kind: "socket",
                    summary: "This user's access to the Unix socket, which the operating system controls"))
        }
        guard revocation.extent != .own else { return entries }
        if holder.kind == .issuer || holder.kind == .key || holder.kind == .token && holder.subject == nil {
            entries.append(
                PlanEntry(
                    kind: "unknown_descendants",
                    summary: "Anything that was issued with a revoked token whose subject is not stored",
                    remedy: .revoke("SUBJECT", kind: .owner, options: ["--unseen", "--with-descendants"])))
        }
        if let until = view.untracedTokensIssuedUntil(at: now), revocation.since <= until,
            view.mayHaveDescendants(holder)
        {
            entries.append(
                PlanEntry(
                    kind: "untraced_tokens",
                    summary: "Any unnamed tokens that the owner issued before all members ran version 0.3.0",
                    remedy: .revokeEverything(before: until == .max ? nil : until)))
        }
        return entries
    }

    private static func warnings(about holder: Match, in view: TokenView, at now: Int64) -> [String] {
        let state: TrustState = view.state
        if holder.kind == .key, let key = state.signingKeys[holder.id],
            !state.signingKeys.values.contains(where: {
                $0.kid != key.kid && $0.algorithm == key.algorithm && $0.state == .active
            })
        {
            return [
                "No other \(key.algorithm.rawValue) key is active. To issue such tokens again, run `credence key rotate --algorithm \(key.algorithm.rawValue)`."
            ]
        }
        if holder.way == .format, !holder.isJoint {
            return ["The cluster has no record of this credential, so it cannot detect a typing error."]
        }
        guard holder.kind == .owner else {
            return holder.standing.hasEnded ? ["This credential was already revoked or expired."] : []
        }
        if let key = state.importedKeys.values.first(where: { VerifiedToken.importedSubject(keyID: $0.id) == holder.id }
        ) {
            let remedy: String =
                key.origin == .cluster
                ? "`credence auth create-token` generates a new secret." : "Give the node a new secret, and import it."
            return [
                "All Forest and Lotus tokens of this secret share this subject, so all of them are rejected. " + remedy
            ]
        }
        guard let issuer = IssuerName.prefix(ofSubject: holder.id), state.issuers[issuer] != nil else { return [] }
        return [
            "The issuer \(issuer) can issue new tokens for this subject. To prevent that, disable the account there."
        ]
    }
}
