import HashTreeCollections

// Everything that a role can change is in this file.

extension RecordToken: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkToken(
            subject: subject, scopes: scopes, audiences: audiences ?? [],
            seconds: expiresAt - issuedAt)
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] { [(.storedTokens, 1)] }
}

extension RotateAPIKey: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.require(.tokens)
        guard let key: NamedTokenRecord = state.namedTokens[id], key.roleID == role.id else {
            throw role.refusal("only API keys that were issued through this role can be rotated")
        }
        try role.checkToken(key)
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] { [] }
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
            if edit.isDisabled == false, let hold: Hold = key.apiKey?.disabled, hold.roleID == nil {
                throw role.refusal("an administrator disabled this key, so enabling it requires the admin scope")
            }
        }
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] { [] }
}

extension SuspendSubject: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.require(.revoke)
        try role.check(subject, among: role.limits.subjects, "subject")
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] {
        state.suspension(of: subject) == nil ? [(.suspensions, 1)] : []
    }
}

extension ResumeSubject: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.require(.revoke)
        try role.check(subject, among: role.limits.subjects, "subject")
        guard state.suspension(of: subject)?.holds.contains(where: { $0.roleID == role.id }) ?? true else {
            throw role.refusal("an administrator or another role suspended this subject, so this role cannot resume it")
        }
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] { [] }
}

extension NoteIssuedToken: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkToken(subject: subject, scopes: scopes, audiences: audiences, seconds: 0)
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] { [] }
}

extension IssueCertificate: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkCertificate(entry, expiresAt: expiresAt, at: context.now)
        // Older members would renew the certificate regardless of the role.
        guard renewsForSeconds == nil || state.supports(.renewalTerms) else {
            throw role.refusal("a renewable certificate requires the admin scope")
        }
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] { [(.certificates, 1), (.issuedCertificates, 1)] }
}

extension NewAddToken: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkCertificate(name: name, isRestricted: isRestricted, projects: projects)
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] { [(.addTokens, 1)] }
}

extension RemoveAddToken: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.require(.certificates)
        guard state.addTokens[id]?.roleID == role.id else {
            throw role.refusal("the enrollment token was not issued through this role")
        }
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] { [] }
}

extension RemoveCertificate: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.require(.certificates)
        // An administrator may have lifted the restriction since.
        guard let entry = state.certificates[fingerprint], entry.roleID == role.id, entry.isRestricted else {
            throw role.refusal("only restricted certificates that were issued through this role can be removed")
        }
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] { until == nil ? [] : [(.broadRevocations, 1)] }
}

extension RevokeToken: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkRevocation(ofToken: tokenID, verifiedSubject: verifiedSubject, in: state)
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] { RoleQuota.revoking([tokenID], in: state) }
}

extension RevokeTokens: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        for token in tokens { try role.checkRevocation(ofToken: token.id, in: state) }
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] { RoleQuota.revoking(tokens.map(\.id), in: state) }
}

extension RemoveNamedToken: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkRevocation(ofToken: id, in: state)
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] { RoleQuota.revoking([id], in: state) }
}

extension Revoke: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkRevocation(self, in: state, by: context.author)
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] {
        if StackedRevocations.applies(to: target(at: 0), in: state) { return [(.broadRevocations, 1)] }
        guard state.broadRevocations[target(at: 0).name] == nil else { return [] }
        guard case .certificate(let fingerprint) = target, state.issuedCertificates[fingerprint] != nil else {
            return [(.broadRevocations, 1)]
        }
        return [(.broadRevocations, 1), (.clusterList, 1)]
    }
}

extension RecordBackup: DelegableChange {
    func check(against role: RoleRecord, in state: TrustState, _ context: RoleContext) throws(CommandRefusal) {
        try role.checkBackup(keyProtection)
    }

    func additions(in state: TrustState) -> [(RoleQuota.Table, Int)] { [] }
}
