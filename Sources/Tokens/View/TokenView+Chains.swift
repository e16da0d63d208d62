internal import Crypto
internal import HashTreeCollections
internal import TrustStore

/// Judges the paths of clients and the chains of CAs by the same rules.
extension TokenView {
    /// A revoked certificate or CA on the path.
    func revocation(on path: VouchedPath) -> CertificateObstacle? {
        if !state.broadRevocations.isEmpty,
            let revoked: String = path.fingerprints.first(where: {
                state.broadRevocations[RevocationTarget.name(ofCertificate: $0)] != nil
            })
        {
            return .revoked(fingerprint: revoked)
        }
        guard trustedCAs.hasRevoked else { return nil }
        // A path can end in a ring of CAs that certify each other. Its links continue through the ring.
        let above: [AuthorityIdentity] = state.supports(.lastingRevocations) ? path.links.map(\.issuer) : []
        return (path.identities + above).lazy.compactMap { self.authority($0).revocationObstacle }.first
    }

    /// What rejects every client of a CA that has no trust store entry and sends no intermediates.
    func obstacle(forClientsOf issuer: AuthorityIdentity, at now: Int64) -> CertificateObstacle? {
        let chains: [AuthorityChain] = usableChains(ofIssuer: issuer, at: now)
        // A defective chain never admitted a client, so it must not hide why a sound one has stopped.
        let sound: [AuthorityChain] = chains.filter { $0.flaw == nil }
        let results: [CertificateObstacle?] = (sound.isEmpty ? chains : sound).map { obstacle(on: $0, at: now) }
        if let best = results.min(by: { CertificateObstacle.rank($0) < CertificateObstacle.rank($1) }) { return best }
        return validityObstacle(in: firstChoice(ofIssuer: issuer, at: now), at: now)
            ?? .flawed("it has no trust anchor")
    }

    /// The chains on which a valid client of the CA is accepted.
    func workingChains(ofIssuer issuer: AuthorityIdentity, at now: Int64) -> [AuthorityChain] {
        usableChains(ofIssuer: issuer, at: now).filter { obstacle(on: $0, at: now) == nil }
    }

    func obstacle(on path: VouchedPath, at now: Int64) -> CertificateObstacle? {
        if let revoked: CertificateObstacle = revocation(on: path) { return revoked }
        let listed: [String: AuthoritySet.Link] = trustedCAs.listedByRemovedIssuer
        if !listed.isEmpty, let link = path.fingerprints.compactMap({ listed[$0] }).first { return .listed(link) }
        return listObstacle(on: path.links, admittedBy: path.authority, at: now)
    }

    private func obstacle(on chain: AuthorityChain, at now: Int64) -> CertificateObstacle? {
        if let invalid = validityObstacle(in: chain.certificates, at: now) { return invalid }
        if let flaw: String = chain.flaw { return .flawed(flaw) }
        let found: CertificateObstacle? = obstacle(on: chain.path, at: now)
        guard case .notCovered(let issuer)? = found, issuer == chain.path.links[0].issuer,
            admitsOnlyAuthorities(issuer: issuer)
        else { return found }
        // Such a CA is expected to have no clients of its own, so it is judged as the issuer of a CA.
        let links: [AuthoritySet.Link] = [.init(unlistedBy: issuer, isSubordinate: true)] + chain.path.links.dropFirst()
        return listObstacle(on: links, admittedBy: chain.path.authority, at: now)
    }

    private func validityObstacle(in certificates: [Certificate], at now: Int64) -> CertificateObstacle? {
        certificates.first { !$0.isUsable(at: now) }.map { .notValid(fingerprint: $0.fingerprint) }
    }

    /// The chains that `ClientPaths` tries for a client of this CA.
    func usableChains(ofIssuer issuer: AuthorityIdentity, at now: Int64) -> [AuthorityChain] {
        let set: AuthoritySet = keys.authorities
        let chains: [AuthorityChain] = set.chains(ofIssuer: issuer)
        if !set.hasSiblings { return chains }
        let chosen: [Certificate] = firstChoice(ofIssuer: issuer, at: now)

        // Unlike the search for alternatives, OpenSSL can pass through two certificates of one CA.
        let repeatsAuthority: Bool = Set(chosen.compactMap { set.identity(of: $0.fingerprint) }).count < chosen.count
        guard repeatsAuthority, let top: Certificate = chosen.last, set.anchorFingerprints.contains(top.fingerprint),
            let repeating = AuthorityChain(chosen, in: set)
        else { return chains }
        return chains + [repeating]
    }

    /// The CA certificates that OpenSSL chooses for a client of this CA.
    private func firstChoice(ofIssuer issuer: AuthorityIdentity, at now: Int64) -> [Certificate] {
        let set: AuthoritySet = keys.authorities
        var chosen: [Certificate] = []
        var nextIssuer: AuthorityIdentity? = issuer
        while let current: AuthorityIdentity = nextIssuer {
            let candidates = set.fingerprints(ofIssuer: current).compactMap(set.certificate).filter {
                let hasIssuedPrevious: Bool = !set.hasSiblings || chosen.last?.isIssued(by: $0) != false
                return hasIssuedPrevious && !chosen.contains($0)
            }
            guard let best = candidates.min(by: { searchOrder(of: $0, at: now) < searchOrder(of: $1, at: now) }) else {
                break
            }
            chosen.append(best)
            nextIssuer = set.anchorFingerprints.contains(best.fingerprint) ? nil : set.link(above: best)?.issuer
        }
        return chosen
    }

    /// OpenSSL prefers a trust anchor, then a certificate that is valid, and then the one that it was given first.
    private func searchOrder(of certificate: Certificate, at now: Int64) -> (Int, Int, String) {
        let isAnchor: Bool = keys.authorities.anchorFingerprints.contains(certificate.fingerprint)
        return (isAnchor ? 0 : 1, certificate.isUsable(at: now) ? 0 : 1, certificate.fingerprint)
    }
}

extension Certificate {
    /// Whether a chain can be built with this certificate. OpenSSL excludes the last second of the validity period.
    func isUsable(at now: Int64) -> Bool { notBeforeAt <= now && now < notAfterAt }
}
