internal import HashTreeCollections
internal import JOSE
internal import TrustStore

/// What a revocation cannot reach, and what else the operator should know before applying it.
extension RevocationPlan {
    /// At most one entry, which stands for the credentials that the caller's roles may not see. It names only the
    /// holder's own OAuth clients, because their name is within the role's limits.
    static func outsideRole(_ items: [AccessItem]) -> [PlanEntry] {
        guard !items.isEmpty else { return [] }
        let ownClients: [AccessItem] = items.filter { $0.kind == .oauthClient && !$0.isMade }
        var subject: String = "Related credentials that"
        if let client: AccessItem = ownClients.first {
            let clients: String = ownClients.count == 1 ? "The OAuth client" : "The \(ownClients.count) OAuth clients"
            let others: String = ownClients.count < items.count ? " and related credentials" : ""
            subject = "\(clients) \"\(client.name)\"\(others), which"
        }
        return [PlanEntry(kind: "outside_role", summary: "\(subject) your role cannot revoke. Ask an administrator")]
    }

    /// What this kind of revocation cannot reach.
    static func limits(of revocation: AccessRevocation, in view: TokenView, at now: Int64) -> [PlanEntry] {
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
        let hasUnknownSubjects =
            holder.kind == .issuer || holder.kind == .key || (holder.kind == .token && holder.subject == nil)
        if hasUnknownSubjects {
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
                    remedy: .revokeEverything(before: until)))
        }
        return entries
    }

    /// Returns at most one warning.
    static func warnings(about holder: Match, in view: TokenView, at now: Int64) -> [String] {
        if holder.kind == .key, let warning: String = warning(ifLastActiveKey: holder.id, in: view.state) {
            return [warning]
        }
        // `format` means that the text only looks like an ID. `isJoint` is set if the user gave a whole certificate,
        // whose fingerprint is computed and cannot be mistyped.
        if holder.way == .format, !holder.isJoint {
            return ["The cluster has no record of this credential, so it cannot detect a typing error."]
        }
        if holder.kind == .owner { return warnings(aboutOwner: holder.id, in: view.state) }
        if holder.standing.hasEnded { return ["This credential was already revoked or expired."] }
        guard holder.token?.apiKey?.previousSecret != nil else { return [] }
        return [
            "This is an earlier secret of a rotated key. Revoking it also revokes the current secret. "
                + "If the key is not revoked yet, `credence token edit --end-overlap -- \(holder.id)` expires only the earlier secrets."
        ]
    }

    /// A name identifies the current token, so the revocation leaves earlier tokens of that name alone. Some of them can
    /// work again.
    static func namesakeWarnings(for revocation: AccessRevocation, in view: TokenView, at now: Int64) -> [String] {
        let holder: Match = revocation.holder
        guard holder.kind == .token, holder.way == .name else { return [] }
        let namesakes = view.state.tokens(withNameOrID: holder.name).prefix(Resolver.namesakesMax).filter { record in
            record.id != holder.id && Resolver.isVisible(view.item(of: record), to: revocation.roles, in: view.state)
        }
        let warnings: [String] = namesakes.compactMap { record in
            guard let warning: String = warning(aboutNamesake: record, in: view, at: now) else { return nil }
            return warning + " To revoke it too, run `\(Remedy.revoke(record.id, kind: .token).command)`."
        }
        return Array(warnings.prefix(Resolver.suggestionsMax))
    }

    private static func warning(aboutNamesake record: NamedTokenRecord, in view: TokenView, at now: Int64) -> String? {
        let subject: String = QuotedText.quoted(record.subject)
        switch view.standing(of: record, at: now) {
        case .blocked(.expired):
            return "An expired API key of \(subject) has the same name, and an edit can extend it."
        case .revoked:
            guard let token = StoredTokenRules.token(of: record, in: view, at: now), view.mayUndoRevocation(of: token)
            else { return nil }
            return "A revoked token of \(subject) has the same name, and an undo may bring it back."
        case .works, .blocked, .expired: return nil
        }
    }

    /// Other software learns from the cluster's CRL that a certificate which the cluster issued is revoked.
    static func crlWarnings(for revocation: AccessRevocation, _ graph: AccessGraph, in view: TokenView, at now: Int64)
        -> [String]
    {
        let needsCRL: Bool = graph.items.contains {
            revocation.includes($0) && view.state.issuedCertificates[$0.id] != nil
        }
        guard needsCRL, let delay: String = ClusterListDelay.warning(in: view.state, at: now) else { return [] }
        return [delay]
    }

    private static func warning(ifLastActiveKey id: String, in state: TrustState) -> String? {
        guard let key = state.signingKeys[id] else { return nil }
        let hasReplacement: Bool = state.signingKeys.values.contains {
            $0.kid != key.kid && $0.algorithm == key.algorithm && $0.state == .active
        }
        guard !hasReplacement, state.routineSuccessors(for: key.algorithm).isEmpty else { return nil }
        let algorithm: String = key.algorithm.rawValue
        return
            "No other \(algorithm) key is active. To issue such tokens again, run `credence key rotate --algorithm \(algorithm)`."
    }

    private static func warnings(aboutOwner subject: String, in state: TrustState) -> [String] {
        if let key: ImportedKeyRecord = state.importedKey(ofSubject: subject) {
            let remedy: String =
                key.origin == .cluster
                ? "`credence auth create-token` generates a new secret." : "Give the node a new secret, and import it."
            return [
                "All Forest and Lotus tokens of this secret share this subject, so all of them are rejected. " + remedy
            ]
        }
        guard let issuer = IssuerName.prefix(ofSubject: subject), state.issuers[issuer] != nil else { return [] }
        return [
            "The issuer \(issuer) can issue new tokens for this subject. To prevent that, disable the account there."
        ]
    }
}
