import HashTreeCollections
import TrustStore

/// Compares the trust store and the trusted CAs.
extension RevocationComparison {
    func certificateRestrictions(in target: TrustState) -> [MissingRevocation] {
        let keptEntries = CertificateRelatives(in: target, of: before)
        let newEntries = CertificateRelatives(in: after, of: before)
        var missing: [MissingRevocation] = []
        for old in before.certificates.values.sorted(by: { $0.fingerprint < $1.fingerprint }) + interim.certificates {
            guard let kept: TrustedCertificateRecord = keptEntries.entry(of: old) else { continue }
            let name: String = Self.name(of: kept)
            let removal: MissingRevocation.Remedy = .certificateRemoval(fingerprint: kept.fingerprint)
            guard let new: TrustedCertificateRecord = newEntries.entry(of: old) else {
                missing.append(MissingRevocation("\(name) was removed or replaced", removal))
                continue
            }
            if Self.isLost(\.type, old: old, new: new, kept: kept) {
                missing.append(MissingRevocation("\(name) was added again with another type", removal))
                continue
            }
            if distrustsKey(of: old, new: new), target.certificateEntry(everNamed: new.fingerprint) == nil {
                missing.append(MissingRevocation("\(name) was replaced, and its key may have leaked", removal))
                continue
            }
            if let projects = kept.projectLimit.narrowed(from: old.projectLimit, to: new.projectLimit) {
                let edit = ChangeCertificate(fingerprint: kept.fingerprint, isRestricted: true, projects: projects)
                missing.append(MissingRevocation("\(name) was restricted", change: edit))
            }
            if old.isRenewable, !new.isRenewable, kept.isRenewable {
                var edit = ChangeCertificate(fingerprint: kept.fingerprint)
                edit.isRenewable = false
                missing.append(MissingRevocation("\(name) lost the right to renew", change: edit))
            }
            // Roles select certificates by name.
            if Self.isLost(\.name, old: old, new: new, kept: kept) {
                missing.append(MissingRevocation("\(name) was renamed to \(new.name)", .manual))
            }
        }
        return missing
    }

    /// After an ordinary renewal by the cluster CA, the old certificate only expires. Its owner gets back in automatically.
    private func distrustsKey(of old: TrustedCertificateRecord, new: TrustedCertificateRecord) -> Bool {
        guard new.fingerprint != old.fingerprint else { return false }
        guard let history: RenewalHistory = new.history else { return true }
        let hasNewConflict: Bool = history.conflictAt != nil && old.history?.conflictAt == nil
        // Without an export, only the last renewal is known. A forced one ends the overlap a second before it happens.
        let wasLastForced: Bool =
            after.issuedCertificates[new.fingerprint]?.issuedAt == history.previousTrustedUntil + 1
        return hasNewConflict || wasLastForced || forcedRenewals.contains(old.firstFingerprint)
    }

    static func name(of record: TrustedCertificateRecord) -> String {
        "the certificate \(record.fingerprint) (\(record.name))"
    }

    // MARK: - CAs

    func authorityRestrictions(in target: TrustState) -> [MissingRevocation] {
        var missing: [MissingRevocation] = []
        for (old, kept) in commonAuthorities(with: target) {
            guard let new = after.authorities[old.fingerprint] ?? renewal(of: old) else { continue }
            let name: String = Self.name(of: kept)
            if let projects = kept.projectLimit.narrowed(from: old.projectLimit, to: new.projectLimit) {
                let edit = ChangeAuthority(fingerprint: kept.fingerprint, isRestricted: true, projects: projects)
                missing.append(MissingRevocation("\(name) was restricted", change: edit))
            }
            if new.overdue.isStricter(than: old.overdue), new.overdue.isStricter(than: kept.overdue) {
                let edit = ChangeAuthority(fingerprint: kept.fingerprint, overdue: new.overdue)
                missing.append(MissingRevocation("\(name) began to require a current CRL", change: edit))
            }
            if let source = newListSource(of: old, in: target) {
                var edit = ChangeAuthority(fingerprint: kept.fingerprint, listURL: source.listURL)
                // A setting that the earlier state has already may come from a dropped mistake.
                let isRenewal: Bool = source.fingerprint != old.fingerprint
                if isRenewal || source.listServerAuthorities != old.listServerAuthorities {
                    edit.listServerAuthorities =
                        source.listServerAuthorities ?? kept.listServerAuthorities.map { _ in [] }
                }
                if isRenewal || source.listRefreshSeconds != old.listRefreshSeconds {
                    edit.listRefreshSeconds = source.listRefreshSeconds
                }
                // Replacing a URL could cut the CA off from its revocations.
                let remedy: MissingRevocation.Remedy = kept.listURL == nil ? .changes([edit]) : .manual
                missing.append(MissingRevocation("\(name) got the CRL URL \(source.listURL ?? "")", remedy))
            }
            missing += Self.fetchSettings(old: old, new: new, kept: kept)
        }
        return missing
    }

    /// A CRL has its own signature, so these settings grant no access.
    private static func fetchSettings(old: AuthorityRecord, new: AuthorityRecord, kept: AuthorityRecord)
        -> [MissingRevocation]
    {
        func interval(_ record: AuthorityRecord) -> Int64 {
            record.listRefreshSeconds ?? AuthorityRecord.listRefreshSecondsDefault
        }
        // Another certificate of the CA has settings of its own.
        guard new.fingerprint == old.fingerprint else { return [] }
        var missing: [MissingRevocation] = []
        if interval(new) < min(interval(old), interval(kept)) {
            let edit = ChangeAuthority(fingerprint: kept.fingerprint, listRefreshSeconds: interval(new))
            missing.append(
                MissingRevocation("\(name(of: kept)) got the CRL refresh interval \(interval(new))s", change: edit))
        }
        // The CAs of a new URL come with that URL.
        let hasNewURL: Bool = new.listURL != old.listURL && new.listURL != kept.listURL
        if !hasNewURL, new.listServerAuthorities != old.listServerAuthorities,
            new.listServerAuthorities != kept.listServerAuthorities
        {
            var edit = ChangeAuthority(fingerprint: kept.fingerprint)
            edit.listServerAuthorities = new.listServerAuthorities ?? []
            let remedy: MissingRevocation.Remedy = new.listURL == kept.listURL ? .changes([edit]) : .manual
            missing.append(MissingRevocation("\(name(of: kept)) got other CAs for its CRL server", remedy))
        }
        return missing
    }

    /// A certificate of the same CA whose CRL URL neither the earlier state nor the target has.
    private func newListSource(of old: AuthorityRecord, in target: TrustState) -> AuthorityRecord? {
        let identity: String = old.identity
        let known: [AuthorityRecord] = [before, target].flatMap { $0.authorities(withIdentity: identity) }
        return after.authorities(withIdentity: identity).first { new in
            new.listURL != nil && !known.contains { $0.listURL == new.listURL }
        }
    }

    /// The old certificate of a renewed CA stays, unless it was revoked, the new one has another type, or the target has that too.
    func authorityRemovals(in target: TrustState) -> [MissingRevocation] {
        commonAuthorities(with: target).compactMap { old, kept in
            if let new: AuthorityRecord = after.authorities[old.fingerprint] {
                guard Self.isLost(\.type, old: old, new: new, kept: kept) else { return nil }
                return MissingRevocation(
                    "\(Self.name(of: kept)) was added again with another type",
                    .authorityRemoval(fingerprint: kept.fingerprint))
            }
            let isRevoked: Bool = after.broadRevocations[RevocationTarget.name(ofCertificate: old.fingerprint)] != nil
            let keepsType: Bool = after.authorities(withIdentity: old.identity).allSatisfy { $0.type == kept.type }
            let lacksRenewal: Bool = renewal(of: old).map { target.authorities[$0.fingerprint] == nil } ?? false
            if lacksRenewal, keepsType, !isRevoked { return nil }
            return MissingRevocation(
                "\(Self.name(of: kept)) was removed", .authorityRemoval(fingerprint: kept.fingerprint))
        }
    }

    private func commonAuthorities(with target: TrustState) -> [(old: AuthorityRecord, kept: AuthorityRecord)] {
        let earlier: [AuthorityRecord] =
            before.authorities.values.sorted { $0.fingerprint < $1.fingerprint } + interim.authorities
        return earlier.compactMap { old in
            target.authorities[old.fingerprint].map { (old, $0) }
        }
    }

    private func renewal(of old: AuthorityRecord) -> AuthorityRecord? {
        after.authorities(withIdentity: old.identity).first
    }

    static func name(of authority: AuthorityRecord) -> String { "the CA \(authority.fingerprint) (\(authority.name))" }
}
