package import Crypto
internal import HashTreeCollections
package import TrustStore

extension RevocationListContents {
    /// RFC 5280 §6.3.3 (b) (2). A certificate that names no place for its issuer's list has all issuers' lists to fear: who keeps
    /// several has to name them.
    fileprivate func isAbout(_ link: AuthoritySet.Link) -> Bool {
        if isForUsersOnly, link.isSubordinate { return false }
        if isForAuthoritiesOnly, !link.isAuthority { return false }
        return overlaps(points: link.points)
    }

    /// A certificate without a distribution point may belong to any partition, so no partition can release it.
    fileprivate func canRelease(_ link: AuthoritySet.Link) -> Bool { isAbout(link) && (points.isEmpty || !link.points.isEmpty) }
}

/// The rules for CRLs. A CRL belongs to the name and key of a CA, which is called `issuer` here.
extension TokenView {
    /// False if no CRL rule can reject any certificate.
    var checksRevocationLists: Bool { !state.revocationLists.isEmpty || keys.authorities.requiresList }

    /// The trusted certificates of a CA. The one that expires last comes first.
    func authorities(ofIssuer issuer: String) -> [AuthorityRecord] {
        keys.authorities.fingerprints(ofIssuer: issuer).compactMap { state.authorities[$0] }
    }

    /// A CA has several active CRLs only if they are partitions, or were imported before `sharedRevocationLists`.
    func activeLists(ofIssuer issuer: String) -> [RevocationListRecord] {
        keys.authorities.fingerprints(ofIssuer: issuer).compactMap { state.revocationList(ofAuthority: $0) }
    }

    func retainedLists(ofIssuer issuer: String) -> [RevocationListRecord] {
        state.revocationLists.values.filter { $0.retainedFor == issuer }
    }

    /// Of several active CRLs, this is the one that is due last.
    func currentList(ofIssuer issuer: String) -> RevocationListRecord? {
        activeLists(ofIssuer: issuer).max { $0.contents.nextUpdateAt < $1.contents.nextUpdateAt }
    }

    /// - Parameter fingerprint: Any trusted certificate of the CA.
    package func currentList(ofAuthority fingerprint: String) -> RevocationListRecord? {
        keys.authorities.identity(of: fingerprint).flatMap(currentList(ofIssuer:))
    }

    package func keepsLostRevocations(ofAuthority fingerprint: String) -> Bool {
        keys.authorities.identity(of: fingerprint).map(retainedLists(ofIssuer:))?.contains(where: \.isLostByIssuer) ?? false
    }

    /// Whether the CA serves only as the issuer of other trusted CAs, because its CRL covers no client.
    func admitsOnlyAuthorities(issuer: String) -> Bool {
        let lists: [RevocationListRecord] = activeLists(ofIssuer: issuer)
        guard !lists.isEmpty, lists.allSatisfy(\.contents.isForAuthoritiesOnly) else { return false }
        return !keys.authorities.subordinates(ofIssuer: issuer).isEmpty
    }

    /// The parsed certificate of a trusted CA.
    package func certificate(ofAuthority fingerprint: String) -> Certificate? { keys.authorities.certificate(fingerprint) }

    package var authorityCertificates: [Certificate] { state.authorities.keys.sorted().compactMap(keys.authorities.certificate) }

    func isListed(_ link: AuthoritySet.Link) -> Bool { list(revoking: link) != nil }

    func list(revoking link: AuthoritySet.Link) -> RevocationListRecord? {
        let fingerprints: [String] = keys.authorities.fingerprints(ofIssuer: link.issuer)
        return state.revocationLists.values.first { list in
            guard list.isInForce, list.retainedFor == link.issuer || fingerprints.contains(list.authority) else { return false }
            return state.serials(of: list).contains(link.serial) && !isOverruled(list, about: link)
        }
    }

    /// A retained CRL yields to a later CRL that covers the certificate, so that the CA can still end a hold.
    private func isOverruled(_ list: RevocationListRecord, about link: AuthoritySet.Link) -> Bool {
        guard list.retainedFor != nil, !list.isLostByIssuer else { return false }
        return activeLists(ofIssuer: link.issuer).contains { $0.contents.canRelease(link) && $0.contents.isAsRecent(as: list.contents) }
    }

    /// Why no current CRL says that the certificate is not revoked. Nil if one does.
    func gap(at link: AuthoritySet.Link, at now: Int64) -> CertificateObstacle? {
        let lists: [RevocationListRecord] = activeLists(ofIssuer: link.issuer)
        guard !lists.isEmpty else { return .listMissing(issuer: link.issuer) }
        let covering = lists.lazy.filter { $0.contents.isAbout(link) }
        guard let dueAt: Int64 = covering.map(\.contents.nextUpdateAt).max() else { return .notCovered(issuer: link.issuer) }
        // RFC 5280 §5.1.2.5: a newer list is there by then, at the latest.
        return now < dueAt ? nil : .listOverdue(issuer: link.issuer)
    }

    /// - Parameter authority: The CA that admits a client without an entry. Once any CA on such a path has a CRL, every
    ///   issuer on it needs one (X509_V_FLAG_CRL_CHECK_ALL). Nil for an entry, which is trusted for itself.
    func listObstacle(on links: [AuthoritySet.Link], admittedBy authority: String?, at now: Int64) -> CertificateObstacle? {
        guard checksRevocationLists else { return nil }
        if let listed: AuthoritySet.Link = links.first(where: isListed) { return .listed(listed) }
        for link in links where !link.onlyRevokes {
            guard let gap: CertificateObstacle = gap(at: link, at: now) else { continue }
            let records: [AuthorityRecord] = authorities(ofIssuer: link.issuer)
            let admitting: AuthorityRecord? = authority.flatMap { state.authorities[$0] }
            // The strictest certificate of a CA decides. An intermediate that is not trusted itself has no policy.
            let refuses: Bool = records.isEmpty ? admitting?.overdue == .refuse : records.contains { $0.overdue == .refuse }
            guard refuses else { continue }
            if case .listOverdue = gap { return gap }
            if case .listMissing = gap, records.contains(where: \.requiresList) { return gap }
            let needsEveryList: Bool = admitting != nil && links.contains { !$0.onlyRevokes && !activeLists(ofIssuer: $0.issuer).isEmpty }
            if needsEveryList { return gap }
        }
        return nil
    }

    /// Nil as well for a certificate without an entry, of which only the fingerprint is known here.
    func listRefusal(ofCertificate fingerprint: String, at now: Int64) -> RejectionReason? {
        state.certificateEntry(presented: fingerprint).flatMap { listRefusal(ofEntry: $0, at: now) }
    }

    func listRefusal(ofEntry record: TrustedCertificateRecord, at now: Int64) -> RejectionReason? {
        listObstacle(ofEntry: record, at: now)?.reason
    }

    /// An entry is trusted for itself, but not against its issuer's word.
    func listObstacle(ofEntry record: TrustedCertificateRecord, at now: Int64) -> CertificateObstacle? {
        guard checksRevocationLists else { return nil }
        // Of an entry that the ring does not have nobody can say here who issued it.
        guard let key = keys.trustedKey(for: record) else { return .listMissing(issuer: "") }
        guard !keys.authorities.isEmpty, let link = key.link(in: keys.authorities) else { return nil }
        guard let obstacle = listObstacle(on: keys.authorities.links(from: link), admittedBy: nil, at: now) else {
            return missingFirstList(forEntryWith: link, at: now)
        }

        // The obstacle may concern only one chain of the issuer. An expired or revoked chain cannot take its place.
        var results: [CertificateObstacle?] = []
        for chain in keys.authorities.chains(ofIssuer: link.issuer)
        where chain.path.validity.contains(now) && revokedCertificate(on: chain.path) == nil {
            results.append(listObstacle(on: [link] + chain.path.links.filter(\.isSubordinate), admittedBy: nil, at: now))
        }
        return results.min { CertificateObstacle.rank($0) < CertificateObstacle.rank($1) } ?? obstacle
    }

    /// A link that only revokes needs no current CRL. It does need a first one, because nothing is known about it until then.
    private func missingFirstList(forEntryWith link: AuthoritySet.Link, at now: Int64) -> CertificateObstacle? {
        guard link.onlyRevokes, activeLists(ofIssuer: link.issuer).isEmpty else { return nil }
        return listObstacle(on: [AuthoritySet.Link(unlistedBy: link.issuer)], admittedBy: nil, at: now)
    }
}
