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
    /// The trust store entries and CAs whose revocation by an issuer would no longer reach them.
    package var revokedEntries: [String] = []
    /// Trusted certificates that are rejected only because this CA's CRL is past its nextUpdate time.
    package var overdueEntries: [String] = []
    /// The `Certificate.issuerName` of the CA if it is revoked. Certificates issued under that name remain rejected.
    package var revokedName: String?
    /// Another certificate of the same CA, which takes over the CRL and its URL.
    package var heir: String?
    /// Why the CA's clients are rejected, if the heir would accept them after the removal.
    package var liftedRejection: String?
    /// Nil if this member cannot read the certificate.
    var identity: AuthorityIdentity?
    var retainsEmptyList: Bool = false

    /// The commands that remove the CA. Certificates in `revokedEntries` are revoked first, so that they stay revoked.
    package func commands(removing authority: AuthorityRecord) -> [any Change] {
        let reason =
            "it was revoked through its issuer, which the removal of CA \(authority.fingerprint.prefix(12)) must not undo"
        let revocations: [any Change] = revokedEntries.map { Revoke(.certificate(fingerprint: $0), reason: reason) }
        return revocations + [change(removing: authority.fingerprint)]
    }

    fileprivate func change(removing fingerprint: String) -> RemoveAuthority {
        var change = RemoveAuthority(fingerprint: fingerprint, name: revokedName)
        change.identity = identity?.text
        change.heir = heir
        change.retainsEmptyList = retainsEmptyList
        return change
    }
}

extension TokenView {
    /// Scans every trusted certificate, so it must not run on an event loop that serves requests.
    package func removal(ofAuthority fingerprint: String, at now: Int64) -> AuthorityRemoval {
        var removal = AuthorityRemoval()
        let set: AuthoritySet = keys.authorities
        // The chain begins with the CA itself, and continues with the trusted CAs above it.
        let chain = set.certificates(from: fingerprint)
        guard let removed = chain.first else { return removal }
        removal.heir = set.siblings(of: fingerprint).first
        removal.identity = removed.issuerIdentity
        removal.retainsEmptyList = state.supports(.lastingRevocations)
        if authority(removed.issuerIdentity).isRevoked {
            if removal.heir == nil { removal.revokedName = removed.issuerName }
        } else {
            let endsList: Bool = removal.heir == nil && state.revocationList(ofAuthority: fingerprint) != nil
            removal.successors = set.successors(of: fingerprint, includingEqual: endsList)
        }
        let siblings: [Certificate] = set.siblings(of: fingerprint).compactMap(set.certificate)
        let restricts: Bool = (chain + siblings).contains { restrictsIssuedCAs($0, at: now) }
        removal.freed = set.dependents(on: fingerprint).filter { dependent in
            !authority(ofCertificate: dependent).isRevoked && (restricts || isUnderPolicyConstraints(dependent))
        }
        let after: TokenView = applying([removal.change(removing: fingerprint)], at: now)
        if removal.heir == nil, !removal.successors.isEmpty,
            let record: AuthorityRecord = state.authorities[fingerprint],
            after.rejectsClients(ofRemoved: removed, with: ClientAccess(of: record), at: now)
        {
            removal.successors = set.successors(of: fingerprint)
        }
        if removal.heir != nil {
            let lifted: CertificateObstacle? = obstacle(liftedByRemoving: removed, resultingIn: after, at: now)
            removal.liftedRejection = lifted.map(AuthorityWords(in: self, at: now).cause(of:))
        }
        removal.revokedEntries = authorities(releasedIn: after, at: now)
        addEntriesRejectedOnlyByCRL(comparingWith: after, to: &removal, at: now)
        return removal
    }

    /// One certificate of each CA that is revoked through another certificate, and that the removal would release.
    private func authorities(releasedIn after: TokenView, at now: Int64) -> [String] {
        trustedCAs.byIdentity.values.compactMap { old in
            let new: TrustedCA = after.authority(old.identity)
            if new.isRevoked { return nil }
            if old.compromise != nil { return old.certificates.first?.fingerprint }
            guard !new.certificates.isEmpty,
                obstacle(forClientsOf: old.identity, at: now)?.reason == .certificateRevoked
            else { return nil }
            let remaining: RejectionReason? = after.obstacle(forClientsOf: old.identity, at: now)?.reason
            return remaining == nil || remaining == .crlOverdue ? new.certificates[0].fingerprint : nil
        }
    }

    /// The policy constraints of a trust anchor do not apply, so a CA loses even its own when it becomes one.
    private func isUnderPolicyConstraints(_ fingerprint: String) -> Bool {
        keys.authorities.certificates(from: fingerprint).contains {
            $0.hasPolicyConstraints && !keys.authorities.anchorFingerprints.contains($0.fingerprint)
        }
    }

    /// The overdue CRL of this certificate, if it would stop applying to the CA's other certificates.
    private func obstacle(liftedByRemoving authority: Certificate, resultingIn after: TokenView, at now: Int64)
        -> CertificateObstacle?
    {
        let issuer: AuthorityIdentity = authority.issuerIdentity
        let overdue = CertificateObstacle.listOverdue(issuer: issuer)
        guard state.revocationList(ofAuthority: authority.fingerprint) != nil,
            obstacle(forClientsOf: issuer, at: now) == overdue
        else { return nil }
        return after.obstacle(forClientsOf: issuer, at: now) == nil ? overdue : nil
    }

    /// Whether the CAs below this one are restricted or rejected because of it.
    private func restrictsIssuedCAs(_ authority: Certificate, at now: Int64) -> Bool {
        self.authority(authority.issuerIdentity).isRevoked || !authority.isValid(at: now)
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
