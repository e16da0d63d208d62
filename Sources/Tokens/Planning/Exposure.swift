internal import HashTreeCollections
internal import Notation
internal import TrustStore

/// The access that a holder may have gained without issuing a credential: by changing trust, or by reading a secret.
struct Exposure {
    private let graph: AccessGraph
    private let view: TokenView
    private let now: Int64
    /// The first second in which the holder's credential can have been misused.
    private let start: Int64
    private let changes: [TrustChangeRecord]
    private let isAdministrator: Bool
    /// The roles whose enrollment tokens the holder could read.
    private let roleIDs: Set<String>

    init(of revocation: AccessRevocation, graph: AccessGraph, in view: TokenView, at now: Int64) {
        self.graph = graph
        self.view = view
        self.now = now
        let holder: Match = revocation.holder
        let state: TrustState = view.state
        let own: [AccessItem] = graph.items.filter { !$0.isMade }
        let issuer: IssuerRecord? =
            holder.kind == .owner ? IssuerName.prefix(ofSubject: holder.id).flatMap { state.issuers[$0] } : nil
        // The tokens of a node's secret are not stored, and can have the admin scope.
        let secret: ImportedKeyRecord? = state.importedKeys.values.first {
            holder.id == (holder.kind == .key ? $0.id : VerifiedToken.importedSubject(keyID: $0.id))
        }
        start = max(revocation.since, issuer?.createdAt ?? secret?.createdAt ?? own.map(\.createdAt).min() ?? 0)
        changes = state.trustChanges.filter {
            ![.deletedCertificate, .deletedClient, .enrollment].contains($0.kind) && graph.covers($0.trace)
        }
        var scopes: [String] = graph.items.flatMap { $0.scopes ?? [] } + (holder.token?.scopes.names ?? [])
        scopes += issuer?.rules.flatMap(\.scopes) ?? []
        let entries: [TrustedCertificateRecord] = graph.items.compactMap { state.certificates[$0.id] }
        let mayBeAdmitted: Bool =
            graph.fingerprint != nil && entries.isEmpty && state.authorities.values.contains { !$0.isRestricted }
        isAdministrator =
            scopes.contains(ScopeSet.administration) || changes.contains { $0.kind != .resumption } || mayBeAdmitted
            || secret != nil
            || entries.contains { !$0.isRestricted && $0.type == .client }
        // A subject can hold any role through an unnamed token, so a revocation after a theft assumes that it did.
        let held: [RoleRecord] =
            holder.kind == .owner && revocation.extent != .own ? Array(state.roles.values) : view.roles(namedIn: scopes)
        roleIDs = Set(held.filter { $0.allows(.certificates) }.map(\.id))
    }

    var entries: [PlanEntry] {
        guard isAdministrator || !roleIDs.isEmpty || !changes.isEmpty else { return [] }
        let review = TrustChangeReview(in: view, at: now, since: start)
        return review.entries(for: changes) + openTokens + redeemedTokens + (isAdministrator ? review.gap : [])
    }

    private var openTokens: [PlanEntry] {
        view.accessItems(at: now).filter { item in
            guard item.kind == .addToken || item.kind == .joinToken, !item.standing.hasEnded else { return false }
            // The cluster does not store the secret of such a token.
            guard view.state.joinTokens[item.id]?.admission.isEphemeral != true else { return false }
            return isAdministrator || view.state.addTokens[item.id]?.roleID.map(roleIDs.contains) == true
        }.sorted { $0.id < $1.id }.map { PlanEntry($0, note: ", which the owner may have read") }
    }

    /// The cluster cannot tell whether the intended user or the holder redeemed a token.
    private var redeemedTokens: [PlanEntry] {
        view.state.trustChanges.compactMap { change in
            guard change.changedAt >= start, !graph.covers(change.trace) else { return nil }
            switch change.kind {
            case .enrollment where isAdministrator || roleIDs.contains(change.id):
                let entry: String? = view.state.certificateEntry(everNamed: change.name)?.fingerprint
                if change.changedAt == start, graph.items.count(where: { !$0.isMade }) == 1, graph.items[0].id == entry
                {
                    return nil
                }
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
}
