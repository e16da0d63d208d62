import HashTreeCollections

/// Decides which changes a role may make. A kind of change that is not listed here is refused.
extension RoleRecord {
    /// A member dates a certificate with its own clock, and the log measures it with the leader's.
    private static let clockToleranceSeconds: Int64 = 5

    /// The member that receives a request calls this to answer early. Every member calls it again when it applies the change.
    ///
    /// - Parameter author: the ID of the actor.
    package func check(
        _ change: any Change, in state: TrustState, at now: Int64, by author: String
    ) throws(CommandRefusal) {
        switch change {
        case let token as RecordToken:
            try checkToken(
                subject: token.subject, scopes: token.scopes, audiences: token.audiences ?? [],
                seconds: token.expiresAt - token.issuedAt)
        case let rotation as RotateAPIKey:
            try require(.tokens)
            guard let key: NamedTokenRecord = state.namedTokens[rotation.id], key.roleID == id else {
                throw refusal("only API keys that were issued through this role can be rotated")
            }
            try checkToken(key)
        case let change as EditAPIKeys:
            try require(.tokens)
            // Applying an edit checks the new values against the key's role.
            for edit in change.edits {
                guard let key: NamedTokenRecord = state.namedTokens[edit.id], key.roleID == id else {
                    throw refusal("only API keys that were issued through this role can be edited")
                }
                guard edit.roleID == nil, edit.newSubject == nil else {
                    throw refusal("changing the role or the subject of a key requires the admin scope")
                }
                if edit.isDisabled == false, let hold: Hold = key.apiKey?.disabled, hold.roleID == nil {
                    throw refusal("an administrator disabled this key, so enabling it requires the admin scope")
                }
            }
        case let change as SuspendSubject:
            try require(.revoke)
            try check(change.subject, among: limits.subjects, "subject")
        case let change as ResumeSubject:
            try require(.revoke)
            try check(change.subject, among: limits.subjects, "subject")
            guard state.suspension(of: change.subject)?.holds.contains(where: { $0.roleID == id }) ?? true else {
                throw refusal("an administrator or another role suspended this subject, so this role cannot resume it")
            }
        case let token as NoteIssuedToken:
            try checkToken(subject: token.subject, scopes: token.scopes, audiences: token.audiences, seconds: 0)
        case let issued as IssueCertificate:
            try checkCertificate(issued.entry, expiresAt: issued.expiresAt, at: now)
            // Older members would renew the certificate regardless of the role.
            guard issued.renewsForSeconds == nil || state.featureLevel >= CertificateRenewalRules.termsLevel else {
                throw refusal("a renewable certificate requires the admin scope")
            }
        case let token as NewAddToken:
            try checkCertificate(name: token.name, isRestricted: token.isRestricted, projects: token.projects)
        case let removal as RemoveAddToken:
            try require(.certificates)
            guard state.addTokens[removal.id]?.roleID == id else {
                throw refusal("the enrollment token was not issued through this role")
            }
        case let removal as RemoveCertificate:
            try require(.certificates)
            // An administrator may have lifted the restriction since.
            guard let entry = state.certificates[removal.fingerprint], entry.roleID == id, entry.isRestricted else {
                throw refusal("only restricted certificates that were issued through this role can be removed")
            }
        case let revocation as RevokeToken:
            try checkRevocation(ofToken: revocation.tokenID, verifiedSubject: revocation.verifiedSubject, in: state)
        case let revocation as RevokeTokens:
            for token in revocation.tokens { try checkRevocation(ofToken: token.id, in: state) }
        case let removal as RemoveNamedToken: try checkRevocation(ofToken: removal.id, in: state)
        case let revocation as Revoke: try checkRevocation(revocation, in: state, by: author)
        case let backup as RecordBackup: try checkBackup(backup.keyProtection)
        default: throw refusal("this change requires the admin scope")
        }
    }

    /// Anyone who can decrypt a backup has every key of the cluster.
    package func checkBackup(_ protection: RecordBackup.KeyProtection) throws(CommandRefusal) {
        try require(.backup)
        guard protection == .keystore else {
            throw refusal("a backup must be encrypted with the member's own passphrase")
        }
    }

    /// For a certificate that the cluster issues, and for one that an enrollment token of the role adds.
    func checkCertificate(_ entry: NewCertificate, expiresAt: Int64, at now: Int64) throws(CommandRefusal) {
        try checkCertificate(name: entry.name, isRestricted: entry.isRestricted, projects: entry.projects)
        guard entry.type == .client else { throw refusal("the certificate must be of type client") }
        try checkLifetime(expiresAt - now, toleranceSeconds: Self.clockToleranceSeconds)
    }

    /// The refusal does not disclose whether a token with this ID is stored, or whose it is.
    private func checkRevocation(
        ofToken tokenID: String, verifiedSubject: String? = nil, in state: TrustState
    ) throws(CommandRefusal) {
        try require(.revoke)
        if let verifiedSubject { try check(verifiedSubject, among: limits.subjects, "subject") }
        guard let subject: String = state.namedTokens[tokenID]?.subject ?? verifiedSubject,
            RolePattern.matches(subject, anyOf: limits.subjects)
        else {
            throw refusal(
                "the ID must belong to a stored token whose subject is among \(Self.text(of: limits.subjects)); revoke a token that is not stored by giving the whole token"
            )
        }
    }

    private func checkRevocation(_ revocation: Revoke, in state: TrustState, by author: String) throws(CommandRefusal) {
        // Removing a renewable entry revokes its certificates first.
        if case .certificate(let fingerprint) = revocation.target,
            let entry = state.certificateEntry(everNamed: fingerprint),
            entry.isRenewable || entry.history != nil, entry.roleID == id, entry.isRestricted,
            (try? require(.certificates)) != nil
        {
            return
        }
        try require(.revoke)
        switch revocation.target {
        case .subject(let subject, _):
            try check(subject, among: limits.subjects, "subject")
            // `ForgetBroadRevocations` would later turn an apparent logout into a revocation of the whole issuer.
            guard revocation.reason != SignOuts.reason(issuer: author) else {
                throw refusal("this reason is reserved for logouts")
            }
        case .certificate(let fingerprint):
            let name: String? =
                state.certificateEntry(everNamed: fingerprint)?.name ?? state.issuedCertificates[fingerprint]?.subject
            guard let name, RolePattern.matches(name, anyOf: limits.subjects) else {
                throw refusal("the certificate must be stored under a name among \(Self.text(of: limits.subjects))")
            }
        case .key, .everything, .issuer, .session:
            throw refusal("revoking a key, an issuer or all tokens requires the admin scope")
        }
    }
}

extension AddTokenRecord {
    /// An enrollment token of a role adds only what the role would allow now.
    ///
    /// - Parameter expiresAt: when the certificate expires. Nil counts as never.
    func checkRole(
        adding entry: NewCertificate, expiresAt: Int64?, in state: TrustState, at now: Int64
    ) throws(CommandRefusal) {
        guard let roleID else { return }
        guard let role: RoleRecord = state.roles[roleID] else {
            throw CommandRefusal(.roleForbids, "the role that issued this enrollment token has been removed")
        }
        try role.checkCertificate(entry, expiresAt: expiresAt ?? StateLimits.timeMillisecondsMax / 1_000, at: now)
        try RoleQuota.Table.certificates.checkRoom(of: roleID, in: state, at: now)
    }
}
