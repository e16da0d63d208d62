internal import Crypto
internal import HashTreeCollections
internal import TrustStore

/// A CA certificate that clients may send although it is not trusted, and that has the subject of a trusted CA. That CA's
/// policy for CRLs applies to it, so a change to one CA can reject clients below another.
struct SentIntermediate {
    /// The trusted certificate with the same subject.
    let namesake: Certificate
    /// The subject and key of `namesake`, or `unknown` for another key.
    let identity: AuthorityIdentity

    /// The intermediates below a CA whose clients a change stops, although those of other intermediates are unaffected.
    static func stopped(below issuer: AuthorityIdentity, from before: TokenView, to after: TokenView, at now: Int64)
        -> [SentIntermediate]
    {
        guard after.checksRevocationLists else { return [] }
        let oldChains: [AuthorityChain] = before.chains(forIntermediatesOf: issuer, at: now)
        let newChains: [AuthorityChain] = after.chains(forIntermediatesOf: issuer, at: now)
        guard !oldChains.isEmpty, !newChains.isEmpty else { return [] }
        let stopsAll: Bool =
            !before.rejectsIntermediates(on: oldChains, at: now) && after.rejectsIntermediates(on: newChains, at: now)
        if stopsAll { return [] }

        var names: Set<String> = []
        return candidates(below: issuer, from: before, to: after, at: now).filter {
            !$0.isRejected(on: oldChains, in: before, at: now) && $0.isRejected(on: newChains, in: after, at: now)
                && names.insert($0.namesake.issuerName).inserted
        }
    }

    private static func candidates(
        below issuer: AuthorityIdentity, from before: TokenView, to after: TokenView, at now: Int64
    )
        -> [SentIntermediate]
    {
        let removed: [Certificate] = before.authorityCertificates.filter {
            after.state.authorities[$0.fingerprint] == nil
        }
        var candidates: [SentIntermediate] = []
        for namesake in after.authorityCertificates + removed where namesake.issuerIdentity != issuer {
            if namesake.namesAsIssuer(namesake.issuerIdentity) { continue }
            candidates.append(SentIntermediate(namesake: namesake, identity: .unknown))
            guard after.mayLackCertificate(of: namesake, from: issuer, at: now) else { continue }
            candidates.append(SentIntermediate(namesake: namesake, identity: namesake.issuerIdentity))
        }
        return candidates
    }

    private func isRejected(on chains: [AuthorityChain], in view: TokenView, at now: Int64) -> Bool {
        chains.allSatisfy { obstacle(on: $0, in: view, at: now) != nil }
    }

    fileprivate func obstacle(on chain: AuthorityChain, in view: TokenView, at now: Int64) -> CertificateObstacle? {
        let above: [(identity: AuthorityIdentity, name: String)] = chain.certificates.prefix(1).map {
            ($0.issuerIdentity, $0.issuerName)
        }
        let admitting: String? = view.keys.authorities.conditions(below: [(identity, namesake.issuerName)] + above)?
            .authority
        return view.listObstacle(on: chain.links(throughIntermediate: identity), admittedBy: admitting, at: now)
    }
}

extension TokenView {
    /// The working chains of a CA that allow another CA below it.
    func chains(forIntermediatesOf issuer: AuthorityIdentity, at now: Int64) -> [AuthorityChain] {
        workingChains(ofIssuer: issuer, at: now).filter { $0.allowsIntermediates(count: 1) }
    }

    /// Whether the CRL rules reject the clients of an unknown intermediate on every one of these chains.
    func rejectsIntermediates(on chains: [AuthorityChain], at now: Int64) -> Bool {
        !chains.isEmpty
            && chains.allSatisfy {
                listObstacle(on: $0.links(throughIntermediate: .unknown), admittedBy: $0.path.authority, at: now) != nil
            }
    }

    /// Whether the trusted CA above a removed one rejects its clients for lack of a CRL, even if they send its certificate.
    /// They may also have a cross-certificate, so every CA that grants more must reject them too.
    func rejectsClients(ofRemoved removed: Certificate, with access: ClientAccess, at now: Int64) -> Bool {
        guard let parent: AuthorityIdentity = keys.authorities.link(of: removed)?.issuer else { return false }
        let grantingMore: [AuthorityIdentity] = state.authorities.values.filter {
            !access.includes(ClientAccess(of: $0))
        }
        .compactMap { keys.authorities.identity(of: $0.fingerprint) }
        let chains: [AuthorityChain] = Set(grantingMore + [parent]).flatMap(keys.authorities.chains(ofIssuer:))
        let sent = SentIntermediate(namesake: removed, identity: removed.issuerIdentity)
        // Any other obstacle, such as an overdue CRL further up, may end.
        return chains.filter { $0.allowsIntermediates(count: 1) }.allSatisfy {
            sent.obstacle(on: $0, in: self, at: now) == .listMissing(issuer: sent.identity)
        }
    }

    /// Whether anything suggests that the clients of a CA use a certificate from `issuer` that is not trusted.
    fileprivate func mayLackCertificate(of authority: Certificate, from issuer: AuthorityIdentity, at now: Int64)
        -> Bool
    {
        let hasTrustedOne: Bool = keys.authorities.chains(ofIssuer: authority.issuerIdentity).contains {
            $0.certificates.dropFirst().first?.issuerIdentity == issuer && $0.path.validity.contains(now)
        }
        if hasTrustedOne { return false }
        return authority.namesAsIssuer(issuer) || !authority.isUsable(at: now)
    }
}

extension AuthorityChain {
    /// The links of a client whose issuer is directly below this chain.
    ///
    /// - Parameter identity: That issuer, which may be `unknown`.
    fileprivate func links(throughIntermediate identity: AuthorityIdentity) -> [AuthoritySet.Link] {
        [.init(unlistedBy: identity), .init(unlistedBy: path.links[0].issuer, isSubordinate: true)] + path.links
    }
}
