internal import Crypto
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
        var undoing: Undoing = .impossible

        /// Whether the caller must report the ID of the committed change for an undo.
        package var hasUndoID: Bool { undoing == .byOwnID }
    }

    /// How an action is undone.
    enum Undoing: Sendable {
        case impossible, byOwnID
        /// The undo of an earlier action includes this one.
        case withEarlierAction
    }

    package let holder: Match
    package let extent: Extent
    package let since: Int64
    /// The caller's roles, or nil for an administrator.
    let roles: [RoleRecord]?
    private let reason: String?
    private let groupID: String
    /// What the first round ends permanently, in words.
    private var permanentLoss: String?
    private var isFirstRound = true
    /// The sources of the previous round's graph.
    private var sources: [String: RevokeDescendants.Source] = [:]

    /// - Parameters:
    ///   - since: descendants that the holder issued before this second stay valid.
    ///   - groupID: a random ID for the changes. Only a plan that is never applied may keep the default.
    package init(
        of holder: Match, extent: Extent, since: Int64 = 0, reason: String? = nil, roles: [RoleRecord]? = nil,
        groupID: String = "plan"
    ) {
        self.groupID = groupID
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
        if isFirstRound { permanentLoss = plan?.stops.permanentLoss }
        let actions: [Action] = actions(for: graph, in: view)
        guard !actions.isEmpty || isFirstRound else { return [] }
        isFirstRound = false
        sources = graph.sources
        return actions
    }

    /// The changes of the current round.
    func actions(for graph: AccessGraph, in view: TokenView) -> [Action] {
        let included: [AccessItem] = graph.items.filter {
            includes($0) && Resolver.isVisible($0.stored, to: roles, in: view.state)
        }
        let remaining: [AccessItem] = included.filter { !$0.standing.hasEnded }
        guard isFirstRound || !remaining.isEmpty else { return [] }

        let revokesByTrace = extent != .own
        let traceActions: [Action] = revokesByTrace ? revocations(ofDescendantsIn: graph) : []
        let untraced: [AccessItem] = included.filter { couldBeRevived($0, graph: graph, in: view.state) }
        let laterActions: [Action] = actionsAfterTraces(for: remaining + untraced, in: view) { token in
            revokesByTrace && graph.covers(token.trace)
        }

        let ownCertificates: [AccessItem] = remaining.filter { $0.kind == .certificate && !$0.isMade }
        var actions: [Action] = ownCertificates.map { revocation(ofCertificate: $0, in: view) }
        if isFirstRound, extent != .descendants { actions += revocations(ofHolderIn: graph, view) }
        let firstTracePosition: Int = actions.count
        actions += traceActions
        if isFirstRound, !traceActions.isEmpty { actions[firstTracePosition].undoing = .byOwnID }
        if !laterActions.isEmpty {
            actions += laterActions
            // The credentials in `laterActions` could issue others until they were revoked.
            actions += traceActions
        }
        return actions
    }

    /// Whether a descendant is revoked already, but would work after an undo because its trace does not name the holder.
    private func couldBeRevived(_ item: AccessItem, graph: AccessGraph, in state: TrustState) -> Bool {
        guard isFirstRound, item.isMade, item.standing == .revoked else { return false }
        guard !graph.covers(item.trace) else { return false }
        if item.kind == .certificate { return true }
        return item.kind == .token && !item.isDeleted && !state.revokedTokens.contains(item.id)
    }

    /// Revokes or removes single items, except for the holder's own certificates, which are revoked first.
    private func actionsAfterTraces(for items: [AccessItem], in view: TokenView, isReachedByTrace: (AccessItem) -> Bool)
        -> [Action]
    {
        let tokens: [AccessItem] = items.filter { item in
            guard item.kind == .token else { return false }
            // In the first round, tokens are revoked by subject or by trace where possible, and not one by one.
            return !isFirstRound || (item.isMade && !isReachedByTrace(item))
        }
        let descendantCertificates: [AccessItem] = items.filter { $0.kind == .certificate && $0.isMade }

        var actions: [Action] = revocations(ofTokens: tokens)
        actions += descendantCertificates.map { revocation(ofCertificate: $0, in: view) }
        // Removals come last, so that an interrupted run can still find the descendants of what it removes.
        actions += items.reversed().compactMap(removal)
        return actions
    }

    private var holderGroup: RevocationGroup { RevocationGroup(id: groupID, permanentLoss: permanentLoss) }

    /// Descendants have their own group, so that undoing the holder's revocation does not bring them back.
    private var descendantsGroup: RevocationGroup {
        RevocationGroup(id: groupID + "-descendants", permanentLoss: permanentLoss)
    }

    /// Revokes the holder itself. That also reaches the holder's tokens that are not stored.
    private func revocations(ofHolderIn graph: AccessGraph, _ view: TokenView) -> [Action] {
        var targets: [Revoke.Target]
        switch holder.kind {
        // No token has the assigned ID of such a client as its subject, and its removal ends them all.
        case .client where view.state.oauthClients[holder.id]?.chosenID != nil:
            targets = []
        case .owner, .client:
            targets = graph.spellings.map { .subject($0, before: nil) }
        case .issuer:
            targets = [.issuer(holder.id, before: nil)]
        case .key:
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
        return targets.map { target in
            var change = Revoke(target, reason: reason)
            if canBeUndone { change.group = holderGroup }
            if case .certificate(let fingerprint) = target, roles == nil {
                change.authority = view.authority(revokedWith: fingerprint, given: holder.certificate)
            }
            return Action(change: change, undoing: canBeUndone ? .byOwnID : .impossible)
        }
    }

    /// The holder comes first, because the ID for an undo belongs to the first source.
    private func revocations(ofDescendantsIn graph: AccessGraph) -> [Action] {
        let all: [RevokeDescendants.Source] = graph.sources.values.sorted { $0.principal < $1.principal }
        let sources =
            all.filter { graph.spellings.contains($0.name) } + all.filter { !graph.spellings.contains($0.name) }
        return Self.parts(of: sources, max: RevokeDescendants.sourcesMax).map { part in
            Action(
                change: RevokeDescendants(part, reason: reason, group: descendantsGroup), undoing: .withEarlierAction)
        }
    }

    private func revocations(ofTokens tokens: [AccessItem]) -> [Action] {
        Self.parts(of: tokens, max: RevokeTokens.countMax).map { part in
            let ids = part.map { RevokeTokens.Token(id: $0.id, expiresAt: $0.expiresAt) }
            return Action(change: RevokeTokens(ids, reason: reason), items: part)
        }
    }

    private func revocation(ofCertificate item: AccessItem, in view: TokenView) -> Action {
        var change = Revoke(.certificate(fingerprint: item.id), reason: reason)
        if !item.isMade, roles == nil { change.authority = view.authority(revokedWith: item.id, given: nil) }
        if item.isMade {
            change.group = descendantsGroup.part
            return Action(change: change, items: [item], undoing: .withEarlierAction)
        }
        change.group = RevocationGroup(id: groupID)
        return Action(change: change, items: [item], undoing: .byOwnID)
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
