import HashTreeCollections
import Raft
import TrustStore

/// Compares the trust store, the trusted CAs and their CRLs.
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
            if old.overdue == .warn, new.overdue == .refuse, kept.overdue == .warn {
                let edit = ChangeAuthority(fingerprint: kept.fingerprint, overdue: .refuse)
                missing.append(MissingRevocation("\(name) began to require a current CRL", change: edit))
            }
            if let source = newListSource(of: old, in: target) {
                var edit = ChangeAuthority(fingerprint: kept.fingerprint, listURL: source.listURL)
                edit.listServerAuthorities = source.listServerAuthorities
                // Replacing a URL could cut the CA off from its revocations.
                let remedy: MissingRevocation.Remedy = kept.listURL == nil ? .changes([edit]) : .manual
                missing.append(MissingRevocation("\(name) got the CRL URL \(source.listURL ?? "")", remedy))
            }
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

    /// The old certificate of a renewed CA stays, unless it was revoked or the target has the new one too.
    func authorityRemovals(in target: TrustState) -> [MissingRevocation] {
        commonAuthorities(with: target).compactMap { old, kept in
            guard after.authorities[old.fingerprint] == nil else { return nil }
            let isRevoked: Bool = after.broadRevocations[RevocationTarget.name(ofCertificate: old.fingerprint)] != nil
            if let renewed = renewal(of: old), target.authorities[renewed.fingerprint] == nil, !isRevoked { return nil }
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

    // MARK: - CRLs

    func revocationLists(in target: TrustState) -> [MissingRevocation] {
        guard !target.authorities.isEmpty else { return [] }
        let lists: [RevocationListRecord] = after.revocationLists.values.filter {
            $0.isInForce && $0.index > sinceIndex
        }
        return lists.sorted { $0.index < $1.index }.compactMap { list in
            guard let identity: String = after.identity(of: list) else { return nil }
            let serials: [PackedSerials] = after.serials(of: list).groups
            var unknown: [PackedSerials] = serials.subtracting(target.serials(revokedBy: identity))
            if before.lastCommandIndex < list.index {
                unknown = unknown.subtracting(before.serials(revokedBy: identity))
            }
            guard !unknown.isEmpty else { return nil }

            let count: Int = unknown.serialCount
            let effect: String = "revoked \(count) more \(count == 1 ? "certificate" : "certificates")"
            let certificates: [AuthorityRecord] = target.authorities(withIdentity: identity)
            let withList = certificates.first { target.revocationList(ofAuthority: $0.fingerprint) != nil }
            guard let holder: AuthorityRecord = withList ?? certificates.first else {
                // A trusted CA above it may accept its clients.
                let name: String = after.authorities[list.authority].map(Self.name(of:)) ?? "a removed CA"
                return MissingRevocation("the CRL of \(name), which is not restored, \(effect)", .manual)
            }
            var contents: RevocationListContents = list.contents
            let lost: [PackedSerials] = after.serials(lostBy: identity).subtracting(target.serials(lostBy: identity))
            if list.retainedFor == nil, !lost.isEmpty { contents.followsRestore = true }
            contents.followsRestore = contents.followsRestore && target.supports(.restoredAuthorities)
            let revocation = MissingRevocation(
                "the CRL of \(Self.name(of: holder)) \(effect)",
                .revocationList(contents, serials: serials, authority: holder.fingerprint))
            return revocation.made(by: list.createdBy, at: list.changedAt)
        }
    }
}

extension TrustState {
    /// The name and key of the CA that signed the CRL.
    fileprivate func identity(of list: RevocationListRecord) -> String? {
        list.retainedFor ?? authorities[list.authority]?.identity
    }

    /// The serial numbers in the active and retained CRLs of one CA.
    fileprivate func serials(revokedBy issuer: String) -> [PackedSerials] {
        revocationLists.values.filter { $0.isInForce && identity(of: $0) == issuer }
            .reduce([]) { $0.union(serials(of: $1).groups) }
    }

    /// The revocations that a CA lost when it was restored from its own backup.
    fileprivate func serials(lostBy issuer: String) -> [PackedSerials] {
        revocationLists.values.filter { $0.isLostByIssuer && $0.retainedFor == issuer }
            .reduce([]) { $0.union(serials(of: $1).groups) }
    }
}
