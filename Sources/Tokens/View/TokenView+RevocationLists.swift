internal import Crypto
internal import HashTreeCollections
internal import TrustStore

/// The rules for the CRLs of a whole path. `TrustedCA` has those for one certificate.
extension TokenView {
    /// False if no CRL rule can reject any certificate.
    var checksRevocationLists: Bool { !state.revocationLists.isEmpty || keys.authorities.requiresList }

    /// Whether the CA serves only as the issuer of other trusted CAs, because its CRL covers no client.
    func admitsOnlyAuthorities(issuer: AuthorityIdentity) -> Bool {
        let crls: [RevocationListContents] = authority(issuer).crls
        guard !crls.isEmpty, crls.allSatisfy(\.isForAuthoritiesOnly) else { return false }
        return !keys.authorities.subordinates(ofIssuer: issuer).isEmpty
    }

    func isListed(_ link: AuthoritySet.Link) -> Bool { authority(link.issuer).list(revoking: link, in: state) != nil }

    /// - Parameter fingerprint: The CA that admits a client without an entry. Once any CA on such a path has a CRL, every
    ///   issuer on it needs one (X509_V_FLAG_CRL_CHECK_ALL). Nil for an entry, which is trusted for itself.
    func listObstacle(on links: [AuthoritySet.Link], admittedBy fingerprint: String?, at now: Int64) -> CertificateObstacle? {
        guard checksRevocationLists else { return nil }
        if let listed: AuthoritySet.Link = links.first(where: isListed) { return .listed(listed) }
        for link in links where !link.onlyRevokes {
            let issuer: TrustedCA = authority(link.issuer)
            guard let gap: CertificateObstacle = issuer.gap(at: link, at: now) else { continue }
            let admitting: AuthorityRecord? = fingerprint.flatMap { state.authorities[$0] }
            // An intermediate that is not trusted itself has no policy.
            guard (issuer.policy ?? admitting?.overdue ?? .warn) != .warn else { continue }
            if case .listOverdue = gap { return gap }
            if case .listMissing = gap, issuer.requiresList { return gap }
            let needsEveryList: Bool = admitting != nil && links.contains { !$0.onlyRevokes && !authority($0.issuer).activeLists.isEmpty }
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
        if let revoked: CertificateObstacle = obstacle(ofEntryAsAuthority: record) { return revoked }
        guard checksRevocationLists else { return nil }
        // Of an entry that the ring does not have nobody can say here who issued it.
        guard let key = keys.trustedKey(for: record) else { return .listMissing(issuer: .unknown) }
        guard !keys.authorities.isEmpty, let link = key.link(in: keys.authorities) else { return nil }
        if let listed: CertificateObstacle = obstacleFromRemovedIssuer(of: link.issuer, at: now) { return listed }
        guard let obstacle = listObstacle(on: keys.authorities.links(from: link), admittedBy: nil, at: now) else {
            return missingFirstList(forEntryWith: link, at: now)
        }

        // The obstacle may concern only one chain of the issuer. An expired or revoked chain cannot take its place.
        var results: [CertificateObstacle?] = []
        for chain in keys.authorities.chains(ofIssuer: link.issuer)
        where chain.path.validity.contains(now) && revocation(on: chain.path) == nil {
            results.append(listObstacle(on: [link] + chain.path.links.filter(\.isSubordinate), admittedBy: nil, at: now))
        }
        return results.min { CertificateObstacle.rank($0) < CertificateObstacle.rank($1) } ?? obstacle
    }

    /// Set if every current certificate of the CA is listed, and one of them by an issuer that has been removed.
    private func obstacleFromRemovedIssuer(of identity: AuthorityIdentity, at now: Int64) -> CertificateObstacle? {
        let listed: [String: AuthoritySet.Link] = trustedCAs.listedByRemovedIssuer
        guard !listed.isEmpty else { return nil }
        let set: AuthoritySet = keys.authorities
        let current: [Certificate] = set.fingerprints(ofIssuer: identity).compactMap(set.certificate).filter { now < $0.notAfterAt }
        guard current.allSatisfy({ listed[$0.fingerprint] != nil || set.link(above: $0).map(isListed) == true }) else { return nil }
        return current.compactMap { listed[$0.fingerprint] }.first.map { .listed($0) }
    }

    /// A link that only revokes needs no current CRL. It does need a first one, because nothing is known about it until then.
    private func missingFirstList(forEntryWith link: AuthoritySet.Link, at now: Int64) -> CertificateObstacle? {
        guard link.onlyRevokes, authority(link.issuer).activeLists.isEmpty else { return nil }
        return listObstacle(on: [AuthoritySet.Link(unlistedBy: link.issuer)], admittedBy: nil, at: now)
    }
}
