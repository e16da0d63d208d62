import HashTreeCollections

/// A change that a role can make. Any other kind requires the admin scope. All conformances are in this file.
protocol DelegableChange: AppliedChange {
    /// Throws unless the role allows the change.
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal)

    /// The entries that the change adds to the tables in which a role has a share.
    func additions(in state: TrustState) -> [RoleQuota.Addition]
}

/// When a change is made through a role, and by whom.
struct RoleContext {
    let now: Int64
    /// The ID of the actor.
    let author: String
}

extension RecordToken: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkToken(
            subject: subject, scopes: scopes, audiences: audiences ?? [], seconds: expiresAt - issuedAt)
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] { [RoleQuota.Addition(to: .storedTokens)] }
}

extension RotateAPIKey: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.require(.tokens)
        guard let key: NamedTokenRecord = state.namedTokens[id], key.roleID == role.id else {
            throw role.refusal("only API keys that were issued through this role can be rotated")
        }
        try role.checkToken(key)
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] { [] }
}

extension EditAPIKeys: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.require(.tokens)
        // Applying an edit checks the new values against the key's role.
        for edit in edits {
            guard let key: NamedTokenRecord = state.namedTokens[edit.id], key.roleID == role.id else {
                throw role.refusal("only API keys that were issued through this role can be edited")
            }
            guard edit.roleID == nil, edit.newSubject == nil else {
                throw role.refusal("changing the role or the subject of a key requires the admin scope")
            }
            let enablesKey: Bool = edit.isDisabled == false
            if enablesKey, let hold: Hold = key.apiKey?.disabled, hold.isByAdministrator {
                throw role.refusal("an administrator disabled this key, so enabling it requires the admin scope")
            }
        }
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] { [] }
}

extension SuspendSubject: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.require(.revoke)
        try role.check(subject, among: role.limits.subjects, "subject")
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] {
        state.suspension(of: subject) == nil ? [RoleQuota.Addition(to: .suspensions)] : []
    }
}

extension ResumeSubject: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.require(.revoke)
        try role.check(subject, among: role.limits.subjects, "subject")
        guard let suspension: SuspensionRecord = state.suspension(of: subject) else { return }
        guard suspension.holds.contains(where: { $0.roleID == role.id }) else {
            throw role.refusal("an administrator or another role suspended this subject, so this role cannot resume it")
        }
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] { [] }
}

extension NoteIssuedToken: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        // The change has no issue time, so the lifetime cannot be checked here. Zero passes every limit.
        try role.checkToken(subject: subject, scopes: scopes, audiences: audiences, seconds: 0)
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] { [] }
}

extension IssueCertificate: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkCertificate(entry, expiresAt: expiresAt, at: context.now)
        guard renewsForSeconds == nil || state.follows(.renewalTerms) else {
            throw role.refusal("a renewable certificate requires the admin scope")
        }
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] {
        [RoleQuota.Addition(to: .certificates), RoleQuota.Addition(to: .issuedCertificates)]
    }
}

extension NewAddToken: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkCertificate(name: name, isRestricted: isRestricted, projects: projects)
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] { [RoleQuota.Addition(to: .addTokens)] }
}

extension RemoveAddToken: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.require(.certificates)
        guard state.addTokens[id]?.roleID == role.id else {
            throw role.refusal("the enrollment token was not issued through this role")
        }
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] { [] }
}

extension RemoveCertificate: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.require(.certificates)
        // An administrator may have lifted the restriction since.
        guard let entry = state.certificates[fingerprint], entry.roleID == role.id, entry.isRestricted else {
            throw role.refusal("only restricted certificates that were issued through this role can be removed")
        }
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] {
        // `until` is set if a trusted CA could still accept the certificate. The removal then stores a revocation.
        until == nil ? [] : [RoleQuota.Addition(to: .broadRevocations)]
    }
}

extension NewOAuthClient: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkClientSettings(name: name, exchangeFrom: exchangeFrom, claims: claims)
        try role.checkCovers(self)
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] { [RoleQuota.Addition(to: .clients)] }
}

extension ChangeOAuthClient: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        let record: OAuthClientRecord = try role.ownClient(id, in: state)
        try role.checkClientSettings(name: name, exchangeFrom: exchangeFrom, claims: claims)
        try role.checkCovers(edited(record.client))
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] { [] }
}

extension RemoveOAuthClient: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        if state.oauthClients[id].map(role.mayRevoke) != true { _ = try role.ownClient(id, in: state) }
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] { [] }
}

extension RevokeToken: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkRevocation(ofToken: tokenID, verifiedSubject: verifiedSubject, in: state)
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] { RoleQuota.additions(revoking: [tokenID], in: state) }
}

extension RevokeTokens: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        for token in tokens { try role.checkRevocation(ofToken: token.id, in: state) }
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] {
        RoleQuota.additions(revoking: tokens.map(\.id), in: state)
    }
}

extension RemoveNamedToken: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkRevocation(ofToken: id, in: state)
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] { RoleQuota.additions(revoking: [id], in: state) }
}

extension Revoke: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkRevocation(self, in: state, by: context.author)
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] {
        // The time affects only the cutoff, which does not matter here.
        let storedTarget: RevocationTarget = target(at: 0)
        let stacks: Bool = StackedRevocations.applies(to: storedTarget, in: state)
        // A revocation that stacks adds a record beside the earlier ones. Any other adds one only for a new target.
        let isFirst: Bool = state.broadRevocations[storedTarget.name] == nil
        guard stacks || isFirst else { return [] }

        var additions: [RoleQuota.Addition] = [RoleQuota.Addition(to: .broadRevocations)]
        // A certificate that the cluster issued also enters the cluster's CRL.
        if isFirst, case .certificate(let fingerprint) = target, state.issuedCertificates[fingerprint] != nil {
            additions.append(RoleQuota.Addition(to: .clusterList))
        }
        return additions
    }
}

extension RecordBackup: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkBackup(keyProtection)
    }

    func additions(in state: TrustState) -> [RoleQuota.Addition] { [] }
}
