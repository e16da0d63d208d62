internal import HashTreeCollections
internal import TrustStore

/// The access that a holder may have gained without issuing a credential: by changing trust, or by reading a secret.
struct Exposure {
    private let graph: AccessGraph
    private let view: TokenView
    private let now: Int64
    /// The first second in which the holder's credential can have been misused.
    private let start: Int64
    /// The changes to trust that the holder or a descendant made.
    private let changes: [TrustChangeRecord]
    /// Whether the holder or a descendant may have had an administrator's access.
    private let isAdministrator: Bool
    /// The roles whose enrollment tokens the holder could read.
    private let roleIDs: Set<String>

    init(of revocation: AccessRevocation, graph: AccessGraph, in view: TokenView, at now: Int64) {
        self.graph = graph
        self.view = view
        self.now = now
        let holder: Match = revocation.holder
        let state: TrustState = view.state
        let issuer: IssuerRecord? = holder.kind == .owner ? state.issuer(ofPrefixedSubject: holder.id) : nil
        let nodeSecret: ImportedKeyRecord? = Self.nodeSecret(of: holder, in: state)

        // `isMade` marks descendants, so this reads only the holder's own credentials.
        let firstOwnCreatedAt: Int64? = graph.items.filter { !$0.isMade }.map(\.createdAt).min()
        let existsSince: Int64 = issuer?.createdAt ?? nodeSecret?.createdAt ?? firstOwnCreatedAt ?? 0
        start = max(revocation.since, existsSince)
        // The omitted kinds have the trace of a credential, and not that of the caller that made the change.
        changes = state.trustChanges.filter {
            ![.deletedCertificate, .deletedClient, .enrollment].contains($0.kind) && graph.covers($0.trace)
        }

        var scopes: [String] = graph.items.flatMap { $0.scopes ?? [] }
        scopes += holder.token?.scopes.names ?? []
        scopes += issuer?.rules.flatMap(\.scopes) ?? []

        let hasAdminScope: Bool = scopes.contains(ScopeSet.administration)
        // A role can resume a subject, so a resumption does not show an administrator's access.
        let hasActedAsAdministrator: Bool = changes.contains { $0.kind != .resumption }
        // The tokens of a node's secret are not stored, and can have the admin scope.
        let hasNodeSecret = nodeSecret != nil
        isAdministrator =
            hasAdminScope || hasActedAsAdministrator || hasNodeSecret || Self.mayHaveAdminCertificate(graph, in: state)

        // A subject can hold any role through an unnamed token, so a revocation after a theft assumes that it did.
        let mayHoldAnyRole = holder.kind == .owner && revocation.extent != .own
        let heldRoles: [RoleRecord] = mayHoldAnyRole ? Array(state.roles.values) : view.roles(namedIn: scopes)
        roleIDs = Set(heldRoles.filter { $0.allows(.certificates) }.map(\.id))
    }

    /// The imported key that the holder identifies, either by its ID or by the subject of its tokens.
    private static func nodeSecret(of holder: Match, in state: TrustState) -> ImportedKeyRecord? {
        guard holder.kind == .key else { return state.importedKey(ofSubject: holder.id) }
        return state.importedKeys.values.first { $0.id == holder.id }
    }

    private static func mayHaveAdminCertificate(_ graph: AccessGraph, in state: TrustState) -> Bool {
        let entries: [TrustedCertificateRecord] = graph.items.compactMap { state.certificates[$0.id] }
        guard entries.isEmpty else { return entries.contains { $0.access == .administrator } }
        // An unrestricted CA may admit a certificate that has no entry.
        return graph.fingerprint != nil && state.authorities.values.contains { $0.access == .administrator }
    }

    /// What an operator must review, because the revocation does not undo it.
    var entries: [PlanEntry] {
        guard isAdministrator || !roleIDs.isEmpty || !changes.isEmpty else { return [] }
        let review = TrustChangeReview(in: view, at: now, since: start)
        var entries: [PlanEntry] = review.entries(for: changes) + openTokens + redeemedTokens
        // The gap is a period for which changes to trust may have no record.
        if isAdministrator { entries += review.gap }
        return entries
    }

    /// The enrollment tokens and join tokens that have not ended, and whose secrets the holder could read.
    private var openTokens: [PlanEntry] {
        view.accessItems.filter { !$0.kind.isShared }
            .map { view.judged($0, at: now) }
            .filter(isReadableOpenToken)
            .sorted { $0.id < $1.id }
            .map { PlanEntry($0, note: ", which the owner may have read") }
    }

    private func isReadableOpenToken(_ item: AccessItem) -> Bool {
        guard item.kind == .addToken || item.kind == .joinToken, !item.standing.hasEnded else { return false }
        // The cluster does not store the secret of a join token for ephemeral verifiers.
        guard view.state.joinTokens[item.id]?.admission.isEphemeral != true else { return false }
        if isAdministrator { return true }
        guard let roleID: String = view.state.addTokens[item.id]?.roleID else { return false }
        return roleIDs.contains(roleID)
    }

    /// The cluster cannot tell whether the intended user or the holder redeemed a token.
    private var redeemedTokens: [PlanEntry] {
        view.state.trustChanges.compactMap { change in
            guard change.changedAt >= start, !graph.covers(change.trace) else { return nil }
            switch change.kind {
            // The `id` of an enrollment is the token's role, and its `name` is the certificate's fingerprint.
            case .enrollment where isAdministrator || roleIDs.contains(change.id):
                if isHoldersOwnEnrollment(change) { return nil }
                return PlanEntry(
                    kind: "enrollment",
                    summary: "Certificates that were enrolled with tokens that the owner could read",
                    remedy: .review(kind: "redeem_add_token", since: start))
            case .member where isAdministrator:
                return PlanEntry(
                    kind: "join", summary: "Members that joined with tokens that the owner could read",
                    remedy: .review(kind: "join_member", since: start))
            default: return nil
            }
        }
    }

    /// Whether this enrollment created the holder's only credential.
    private func isHoldersOwnEnrollment(_ change: TrustChangeRecord) -> Bool {
        guard change.changedAt == start, graph.items.count(where: { !$0.isMade }) == 1 else { return false }
        // The holder's own items come first in the graph.
        return graph.items[0].id == view.state.certificateEntry(everNamed: change.name)?.fingerprint
    }
}
