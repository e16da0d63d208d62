import HashTreeCollections

/// Decides which changes a role may make.
extension RoleRecord {
    /// A member dates a certificate with its own clock, and the log measures it with the leader's.
    private static let clockToleranceSeconds: Int64 = 5

    /// The member that receives a request calls this to answer early. Every member calls it again when it applies the change.
    ///
    /// - Parameter author: the ID of the actor.
    package func check(
        _ change: any Change, in state: TrustState, at now: Int64, by author: String
    ) throws(CommandRefusal) {
        guard let change = change as? any DelegableChange else { throw refusal("this change requires the admin scope") }
        try change.check(against: self, in: state, RoleContext(now: now, author: author))
    }

    /// A role cannot choose how a backup is encrypted, because anyone who can decrypt it has every key of the cluster.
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

    /// Throws unless the token's subject is one of the role's. The refusal does not disclose whether a token with this
    /// ID is stored, or whose it is.
    ///
    /// - Parameter verifiedSubject: the subject of a token whose signature the proposer has verified. Nil if only the
    ///   ID is known.
    func checkRevocation(
        ofToken tokenID: String, verifiedSubject: String? = nil, in state: TrustState
    ) throws(CommandRefusal) {
        try require(.revoke)
        if let verifiedSubject { try check(verifiedSubject, among: limits.subjects, "subject") }
        let subject: String? = state.namedTokens[tokenID]?.subject ?? verifiedSubject
        guard let subject, RolePattern.matches(subject, anyOf: limits.subjects) else {
            throw refusal(
                "the ID must belong to a stored token whose subject is among \(Self.text(of: limits.subjects)); revoke a token that is not stored by giving the whole token"
            )
        }
    }

    func checkRevocation(_ revocation: Revoke, in state: TrustState, by author: String) throws(CommandRefusal) {
        // Removing a renewable entry revokes its certificates first, so a role that may remove it may also revoke them.
        if case .certificate(let fingerprint) = revocation.target, managesRenewableEntry(fingerprint, in: state) {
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

    /// Whether the certificate belongs to a restricted entry of this role that the cluster CA renews or has renewed.
    private func managesRenewableEntry(_ fingerprint: String, in state: TrustState) -> Bool {
        guard let entry = state.certificateEntry(everNamed: fingerprint) else { return false }
        let isOrWasRenewable: Bool = entry.isRenewable || entry.history != nil
        return isOrWasRenewable && entry.roleID == id && entry.isRestricted && allows(.certificates)
    }
}

extension AddTokenRecord {
    /// An enrollment token of a role adds only what the role would allow now, and only if the role has room for another
    /// certificate. A token without a role always passes.
    ///
    /// - Parameter expiresAt: when the certificate expires. Nil counts as never.
    func checkRole(
        adding entry: NewCertificate, expiresAt: Int64?, in state: TrustState, at now: Int64
    ) throws(CommandRefusal) {
        guard let roleID else { return }
        guard let role: RoleRecord = state.roles[roleID] else {
            throw CommandRefusal(.roleForbids, "the role that issued this enrollment token has been removed")
        }
        let latestTime: Int64 = StateLimits.timeMillisecondsMax / 1_000
        try role.checkCertificate(entry, expiresAt: expiresAt ?? latestTime, at: now)
        try RoleQuota.Table.certificates.checkRoom(of: roleID, in: state, at: now)
    }
}
