internal import HashTreeCollections
package import TrustStore

/// Plans the changes that revoke a holder's access. The caller applies each round in order and asks for the next one
/// with a newer view, until a round is empty. A later round finds what was created while an earlier one was applied.
package struct AccessRevocation: Sendable {
    package enum Extent: Sendable {
        case own, ownAndDescendants
        /// For a caller that has already revoked one of the holder's credentials and wants to keep the others.
        case descendants
    }

    package struct Action: Sendable {
        package let change: any Change
        /// The stored items that this change revokes by their ids.
        package var items: [AccessItem] = []
        package var canBeUndone: Bool = false
    }

    package let holder: Match
    package let extent: Extent
    package let since: Int64
    /// The caller's roles, or nil for an administrator.
    let roles: [RoleRecord]?
    private let reason: String?
    private var isFirstRound = true
    private var sources: [String: RevokeDescendants.Source] = [:]

    /// - Parameter since: descendants that the holder issued before this second stay valid.
    package init(of holder: Match, extent: Extent, since: Int64 = 0, reason: String? = nil, roles: [RoleRecord]? = nil)
    {
        self.roles = roles
        self.holder = holder
        self.extent = extent
        self.since = since
        self.reason = reason
    }

    /// Includes the descendants of credentials that an earlier round removed.
    package func graph(in view: TokenView, at now: Int64) -> AccessGraph {
        AccessGraph(of: holder, since: since, knowing: sources, roles: roles, in: view, at: now)
    }

    /// Whether this revocation is meant to revoke the item.
    package func includes(_ item: AccessItem) -> Bool {
        !item.kind.isShared && (item.isMade ? extent != .own : extent != .descendants || item.isSelfIssued)
    }

    /// - Parameter plan: the plan for the same view, if the caller has it.
    package mutating func nextRound(in view: TokenView, at now: Int64, plan: RevocationPlan? = nil) -> [Action] {
        let graph: AccessGraph = plan?.graph ?? graph(in: view, at: now)
        let remaining = graph.items.filter {
            !$0.standing.hasEnded && includes($0) && Resolver.isVisible($0, to: roles, in: view.state)
        }
        guard isFirstRound || !remaining.isEmpty else { return [] }
        let byTrace = extent != .own && view.state.supports(.issuanceTraces)
        let traceActions = byTrace ? revocations(ofDescendants: graph.sources) : []

        // In the first round, tokens are revoked by subject or by trace where possible, and not one by one.
        let tokens = remaining.filter { item in
            item.kind == .token && (!isFirstRound || item.isMade && (!byTrace || item.trace.isEmpty))
        }
        // Removals come last, so that an interrupted run can still find the descendants of what it removes.
        let certificates = remaining.filter { $0.kind == .certificate }
        let later =
            revocations(ofTokens: tokens) + certificates.filter(\.isMade).map(revocation(ofCertificate:))
            + remaining.reversed().compactMap(removal)

        var actions = certificates.filter { !$0.isMade }.map(revocation(ofCertificate:))
        if isFirstRound, extent != .descendants { actions += revocations(ofHolderIn: graph, view) }
        actions += traceActions + later
        // The credentials in `later` could issue until they were revoked.
        if !later.isEmpty { actions += traceActions }
        isFirstRound = false
        sources = graph.sources
        return actions
    }

    private func revocations(ofHolderIn graph: AccessGraph, _ view: TokenView) -> [Action] {
        var targets: [Revoke.Target] = []
        switch holder.kind {
        case .owner, .client: targets = graph.spellings.map { .subject($0, before: nil) }
        case .issuer: targets = [.issuer(holder.id, before: nil)]
        case .key:
            if view.state.importedKeys[holder.id] != nil, !view.state.supports(.trustChangeRecords) {
                return [Action(change: RemoveImportedKey(id: holder.id))]
            }
            targets = [.key(kid: holder.id)]
        case .token:
            var change = RevokeToken(tokenID: holder.id, expiresAt: holder.token?.expiresAt, reason: reason)
            if roles != nil { change.verifiedSubject = holder.token?.subject }
            return [Action(change: change)]
        case .certificate, .addToken, .joinToken: break
        }
        if let fingerprint = graph.fingerprint,
            !graph.items.contains(where: { $0.id == fingerprint && !$0.standing.hasEnded })
        {
            targets.append(.certificate(fingerprint: fingerprint))
        }
        return targets.map {
            Action(
                change: Revoke($0, reason: reason), canBeUndone: holder.kind == .owner || holder.kind == .certificate)
        }
    }

    private func revocations(ofDescendants sources: [String: RevokeDescendants.Source]) -> [Action] {
        Self.parts(of: sources.values.sorted { $0.principal < $1.principal }, max: RevokeDescendants.sourcesMax)
            .map { Action(change: RevokeDescendants($0, reason: reason)) }
    }

    private func revocations(ofTokens tokens: [AccessItem]) -> [Action] {
        Self.parts(of: tokens, max: RevokeTokens.countMax).map { part in
            let ids = part.map { RevokeTokens.Token(id: $0.id, expiresAt: $0.expiresAt) }
            return Action(change: RevokeTokens(ids, reason: reason), items: part)
        }
    }

    private func revocation(ofCertificate item: AccessItem) -> Action {
        Action(change: Revoke(.certificate(fingerprint: item.id), reason: reason), items: [item], canBeUndone: true)
    }

    private func removal(of item: AccessItem) -> Action? {
        switch item.kind {
        case .oauthClient: Action(change: RemoveOAuthClient(id: item.id), items: [item])
        case .addToken: Action(change: RemoveAddToken(id: item.id), items: [item])
        case .joinToken: Action(change: RemoveJoinToken(id: item.id), items: [item])
        case .certificate, .token, .authority, .issuer, .importedKey, .member, .role: nil
        }
    }

    private static func parts<Element>(of all: [Element], max: Int) -> [[Element]] {
        stride(from: 0, to: all.count, by: max).map { Array(all[$0..<min($0 + max, all.count)]) }
    }
}

extension TokenView {
    /// If tokens without a trace can still be valid, the last second in which one can have been issued.
    /// `Int64.max` while the cluster is below the feature level of traces.
    package func untracedTokensIssuedUntil(at now: Int64) -> Int64? {
        guard let until = state.untracedUntil else { return nil }
        guard until != .max else { return until }
        let everything = state.broadRevocations[RevocationTarget.nameOfEverything]?.target.before ?? -1
        let lifetime = state.signingKeys.values.map(\.tokenSecondsMax).reduce(state.settings.tokenSecondsMax, max)
        return everything < until && now < until + lifetime ? until : nil
    }
}
