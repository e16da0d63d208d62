internal import HashTreeCollections
package import TrustStore

/// Plans the changes that revoke a holder's access. The caller applies each round in order and asks for the next one
/// with a newer view, until a round is empty. A later round finds what was created while an earlier one was applied.
package struct AccessRevocation: Sendable {
    /// Which credentials to revoke: the holder's own, those that descend from them, or both.
    package enum Extent: Sendable {
        case own, ownAndDescendants
        /// For a caller that has already revoked one of the holder's credentials and wants to keep the others.
        case descendants
    }

    /// One change that the caller must commit.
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
    /// The sources of the previous round's graph.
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
        AccessGraph(of: holder, since: since, earlierSources: sources, roles: roles, in: view, at: now)
    }

    /// Whether this revocation is meant to revoke the item.
    package func includes(_ item: AccessItem) -> Bool {
        guard !item.kind.isShared else { return false }
        switch extent {
        case .own: return !item.isMade
        case .ownAndDescendants: return true
        case .descendants: return item.isMade || item.isSelfIssued
        }
    }

    /// Returns the changes of the next round, in the order in which they must be applied. The result is empty when
    /// nothing is left to revoke.
    ///
    /// - Parameter plan: the plan for the same view, if the caller has it.
    package mutating func nextRound(in view: TokenView, at now: Int64, plan: RevocationPlan? = nil) -> [Action] {
        let graph: AccessGraph = plan?.graph ?? graph(in: view, at: now)
        let remaining: [AccessItem] = graph.items.filter {
            !$0.standing.hasEnded && includes($0) && Resolver.isVisible($0, to: roles, in: view.state)
        }
        guard isFirstRound || !remaining.isEmpty else { return [] }

        let revokesByTrace = extent != .own && view.state.supports(.issuanceTraces)
        let traceActions: [Action] = revokesByTrace ? revocations(ofDescendants: graph.sources) : []
        let laterActions: [Action] = actionsAfterTraces(for: remaining, revokesByTrace: revokesByTrace)

        let ownCertificates: [AccessItem] = remaining.filter { $0.kind == .certificate && !$0.isMade }
        var actions: [Action] = ownCertificates.map(revocation(ofCertificate:))
        if isFirstRound, extent != .descendants { actions += revocations(ofHolderIn: graph, view) }
        actions += traceActions
        if !laterActions.isEmpty {
            actions += laterActions
            // The credentials in `laterActions` could issue others until they were revoked.
            actions += traceActions
        }

        isFirstRound = false
        sources = graph.sources
        return actions
    }

    /// Revokes or removes single items, except for the holder's own certificates, which are revoked first.
    private func actionsAfterTraces(for remaining: [AccessItem], revokesByTrace: Bool) -> [Action] {
        let tokens: [AccessItem] = remaining.filter {
            $0.kind == .token && needsRevocationByID(token: $0, revokesByTrace: revokesByTrace)
        }
        let descendantCertificates: [AccessItem] = remaining.filter { $0.kind == .certificate && $0.isMade }

        var actions: [Action] = revocations(ofTokens: tokens)
        actions += descendantCertificates.map(revocation(ofCertificate:))
        // Removals come last, so that an interrupted run can still find the descendants of what it removes.
        actions += remaining.reversed().compactMap(removal)
        return actions
    }

    /// In the first round, tokens are revoked by subject or by trace where possible, and not one by one.
    private func needsRevocationByID(token: AccessItem, revokesByTrace: Bool) -> Bool {
        guard isFirstRound else { return true }
        let isReachedByTrace = revokesByTrace && !token.trace.isEmpty
        return token.isMade && !isReachedByTrace
    }

    /// Revokes the holder itself. That also reaches the holder's tokens that are not stored.
    private func revocations(ofHolderIn graph: AccessGraph, _ view: TokenView) -> [Action] {
        var targets: [Revoke.Target]
        switch holder.kind {
        case .owner, .client:
            targets = graph.spellings.map { .subject($0, before: nil) }
        case .issuer:
            targets = [.issuer(holder.id, before: nil)]
        case .key:
            if view.state.importedKeys[holder.id] != nil, !view.state.supports(.trustChangeRecords) {
                return [Action(change: RemoveImportedKey(id: holder.id))]
            }
            targets = [.key(kid: holder.id)]
        case .token:
            var change = RevokeToken(tokenID: holder.id, expiresAt: holder.token?.expiresAt, reason: reason)
            // A role needs the subject to revoke a token that is not stored. An administrator does not.
            if roles != nil { change.verifiedSubject = holder.token?.subject }
            return [Action(change: change)]
        case .certificate, .addToken, .joinToken:
            targets = []
        }
        if let fingerprint: String = graph.fingerprint {
            let isRevokedAsItem: Bool = graph.items.contains { $0.id == fingerprint && !$0.standing.hasEnded }
            if !isRevokedAsItem { targets.append(.certificate(fingerprint: fingerprint)) }
        }
        let canBeUndone = holder.kind == .owner || holder.kind == .certificate
        return targets.map { Action(change: Revoke($0, reason: reason), canBeUndone: canBeUndone) }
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
    /// The last second in which a token without a trace can have been issued. Nil if no such token can still be valid.
    /// It is `Int64.max` while the cluster is below the feature level of traces.
    package func untracedTokensIssuedUntil(at now: Int64) -> Int64? {
        guard let until = state.untracedUntil else { return nil }
        guard until != .max else { return until }

        // The value -1 is earlier than any time, and stands for no revocation of all tokens.
        let allRevokedUntil: Int64 = state.broadRevocations[RevocationTarget.nameOfEverything]?.target.before ?? -1
        guard allRevokedUntil < until else { return nil }
        let longestLifetime: Int64 = state.signingKeys.values.map(\.tokenSecondsMax)
            .reduce(state.settings.tokenSecondsMax, max)
        return now < until + longestLifetime ? until : nil
    }
}
