internal import Crypto
internal import HashTreeCollections
internal import Raft
package import TrustStore

/// The access that clients would gain if a trusted CA were removed. A CA also restricts access through its conditions,
/// its CRL and its revocation. Removing the CA must not lift those restrictions.
package struct AuthorityRemoval: Sendable {
    /// CAs that would accept this CA's clients in its place, with more access or without its CRL.
    package var successors: [String] = []
    /// Trusted CAs that this CA issued, and that would lose the restrictions of the CAs above them.
    package var freed: [String] = []
    /// Trusted certificates that are rejected only because this CA's CRL lists them.
    package var revokedEntries: [String] = []
    /// Trusted certificates that are rejected only because this CA's CRL is past its nextUpdate time.
    package var overdueEntries: [String] = []
    /// The `Certificate.issuerName` of the CA if it is revoked. Certificates issued under that name remain rejected.
    package var revokedName: String?
    /// Another certificate of the same CA, which takes over the CRL and its URL.
    package var heir: String?
    /// Why the CA's clients are rejected, if the heir would accept them after the removal. Nil if the removal is the last
    /// step of a renewal.
    package var liftedRejection: String?
    /// The CA's name and key. Nil if this member cannot read the certificate.
    var identity: AuthorityIdentity?
    var hasUncheckedNamesake: Bool = false

    /// All steps of a renewal that revokes the old certificate take place within this time.
    static let renewalSecondsMax: Int64 = 3_600

    /// The commands that remove the CA. Certificates in `revokedEntries` are revoked first, so that they stay revoked.
    package func commands(removing authority: AuthorityRecord) -> [any Change] {
        let reason = "listed in the CRL of CA \(authority.fingerprint.prefix(12))"
        let revocations: [any Change] = revokedEntries.map { Revoke(.certificate(fingerprint: $0), reason: reason) }
        return revocations + [change(removing: authority.fingerprint)]
    }

    fileprivate func change(removing fingerprint: String) -> RemoveAuthority {
        var change = RemoveAuthority(fingerprint: fingerprint, name: revokedName)
        change.identity = identity?.text
        change.heir = heir
        change.hasUncheckedNamesake = hasUncheckedNamesake
        return change
    }
}

extension TokenView {
    /// Scans every trusted certificate, so it must not run on an event loop that serves requests.
    package func removal(ofAuthority fingerprint: String, at now: Int64) -> AuthorityRemoval {
        var removal = AuthorityRemoval()
        let authorities = keys.authorities
        // The chain begins with the CA itself, and continues with the trusted CAs above it.
        let chain = authorities.certificates(from: fingerprint)
        guard let removed = chain.first else { return removal }
        removal.heir = authorities.siblings(of: fingerprint).first
        removal.identity = removed.issuerIdentity
        removal.hasUncheckedNamesake = namesakes(of: removed.issuerIdentity).contains {
            !$0.certificates.isEmpty && $0.currentList == nil
        }
        if revocation(ofCertificate: fingerprint) != nil {
            removal.revokedName = removed.issuerName
        } else {
            let endsList: Bool = removal.heir == nil && state.revocationList(ofAuthority: fingerprint) != nil
            removal.successors = authorities.successors(of: fingerprint, includingEqual: endsList)
        }
        let siblings: [Certificate] = authorities.siblings(of: fingerprint).compactMap(authorities.certificate)
        let restricts: Bool = (chain + siblings).contains { restrictsIssuedCAs($0, at: now) }
        removal.freed = authorities.dependents(on: fingerprint).filter { dependent in
            revocation(ofCertificate: dependent) == nil && (restricts || isUnderPolicyConstraints(dependent))
        }
        let after: TokenView = applying([removal.change(removing: fingerprint)], at: now)
        if removal.heir == nil, !removal.successors.isEmpty,
            let record: AuthorityRecord = state.authorities[fingerprint],
            after.rejectsClients(ofRemoved: removed, with: ClientAccess(of: record), at: now)
        {
            removal.successors = authorities.successors(of: fingerprint)
        }
        if removal.heir != nil {
            let lifted: CertificateObstacle? = obstacle(liftedByRemoving: removed, resultingIn: after, at: now)
            removal.liftedRejection = lifted.map(AuthorityWords(in: self, at: now).cause(of:))
        }
        addEntriesRejectedOnlyByCRL(comparingWith: after, to: &removal, at: now)
        return removal
    }

    /// A script may renew a CA by adding the new certificate, revoking the old one and removing it. It does
    /// not pause, because the clients are rejected between its last two steps. Any other revocation may mean that the key
    /// is compromised, also one that is followed by a new certificate for the same key.
    private func isRevokedForRenewal(_ old: Certificate, at now: Int64) -> Bool {
        guard let revoked: BroadRevocationRecord = revocation(ofCertificate: old.fingerprint) else { return false }
        return keys.authorities.siblings(of: old.fingerprint).contains { fingerprint in
            guard let record: AuthorityRecord = state.authorities[fingerprint],
                let new: Certificate = keys.authorities.certificate(fingerprint)
            else { return false }
            let isNewer: Bool = new.notBeforeAt > old.notBeforeAt || new.notAfterAt > old.notAfterAt
            let isRecent: Bool = now - record.createdAt <= AuthorityRemoval.renewalSecondsMax
            // Times have whole seconds. An edit raises the version, so that alone cannot show the order either.
            let precedesRevocation: Bool = record.createdAt < revoked.createdAt || record.version < revoked.index
            return isNewer && isRecent && precedesRevocation
        }
    }

    /// The policy constraints of a trust anchor do not apply, so a CA loses even its own when it becomes one.
    private func isUnderPolicyConstraints(_ fingerprint: String) -> Bool {
        keys.authorities.certificates(from: fingerprint).contains {
            $0.hasPolicyConstraints && !keys.authorities.anchorFingerprints.contains($0.fingerprint)
        }
    }

    /// The revocation or the overdue CRL of this certificate, if it would stop applying to the CA's other certificates.
    private func obstacle(liftedByRemoving authority: Certificate, resultingIn after: TokenView, at now: Int64)
        -> CertificateObstacle?
    {
        let issuer: AuthorityIdentity = authority.issuerIdentity
        let revoked: [String] = keys.authorities.fingerprints(ofIssuer: issuer).filter {
            revocation(ofCertificate: $0) != nil
        }
        if revoked == [authority.fingerprint], !isRevokedForRenewal(authority, at: now) {
            return .revoked(fingerprint: authority.fingerprint)
        }

        let overdue = CertificateObstacle.listOverdue(issuer: issuer)
        guard state.revocationList(ofAuthority: authority.fingerprint) != nil,
            obstacle(forClientsOf: issuer, at: now) == overdue
        else { return nil }
        return after.obstacle(forClientsOf: issuer, at: now) == nil ? overdue : nil
    }

    /// Whether the CAs below this one are restricted or rejected because of it.
    private func restrictsIssuedCAs(_ authority: Certificate, at now: Int64) -> Bool {
        revocation(ofCertificate: authority.fingerprint) != nil || !authority.isValid(at: now)
            || authority.constrainsIssued || state.revocationList(ofAuthority: authority.fingerprint) != nil
    }

    private func addEntriesRejectedOnlyByCRL(
        comparingWith after: TokenView, to removal: inout AuthorityRemoval, at now: Int64
    ) {
        guard !state.revocationLists.isEmpty else { return }
        for record in state.certificates.values where revocation(ofCertificate: record.fingerprint) == nil {
            switch listObstacle(ofEntry: record, at: now) {
            case .listed where !after.isRevoked(record, at: now):
                removal.revokedEntries.append(record.fingerprint)
            case .listOverdue where after.listObstacle(ofEntry: record, at: now) == nil:
                removal.overdueEntries.append(record.fingerprint)
            default: continue
            }
        }
        removal.revokedEntries.sort()
        removal.overdueEntries.sort()
    }
}
