package import Crypto
internal import HashTreeCollections
internal import Raft
internal import Synchronization
package import TrustStore

/// Every CA of which a view has a certificate or a list.
final class TrustedCAs: Sendable {
    let byIdentity: [AuthorityIdentity: TrustedCA]
    let hasRevoked: Bool
    /// By fingerprint, the trusted certificates that the retained CRL of a CA with their issuer's name lists.
    let listedByRemovedIssuer: [String: AuthoritySet.Link]

    init(in state: TrustState, _ set: AuthoritySet) {
        var lists: [AuthorityIdentity: [RevocationListRecord]] = [:]
        for list in state.revocationLists.values.sorted(by: { $0.index < $1.index }) where list.state != .uploading {
            guard let identity = list.inactiveFor.map(AuthorityIdentity.init) ?? set.identity(of: list.authority)
            else { continue }
            lists[identity, default: []].append(list)
        }

        func isCompromised(_ link: AuthoritySet.Link) -> Bool {
            lists[link.issuer]?.contains { state.isListedAsCompromised(link.serial, in: $0) } ?? false
        }
        var byIdentity: [AuthorityIdentity: TrustedCA] = [:]
        for identity in Set(lists.keys).union(set.identities) {
            let fingerprints: [String] = set.fingerprints(ofIssuer: identity)
            let byFingerprint: [BroadRevocationRecord] = fingerprints.compactMap {
                state.broadRevocations[RevocationTarget.name(ofCertificate: $0)]
            }
            byIdentity[identity] = TrustedCA(
                identity, certificates: fingerprints.compactMap { state.authorities[$0] }, lists: lists[identity] ?? [],
                revocation: byFingerprint.first ?? state.revocation(ofAuthority: identity.text),
                compromise: fingerprints.compactMap(set.certificate).compactMap(set.link(above:)).first(
                    where: isCompromised))
        }
        var listed: [String: AuthoritySet.Link] = [:]
        for issuer in byIdentity.values where issuer.certificates.isEmpty && state.supports(.lastingRevocations) {
            for certificate in state.authorities.keys.compactMap(set.certificate)
            where set.link(above: certificate) == nil && certificate.namesAsIssuer(issuer.identity) {
                let link = AuthoritySet.Link(certificate, issuer: issuer.identity)
                guard issuer.list(revoking: link, in: state) != nil, !certificate.isSelfSigned else { continue }
                listed[certificate.fingerprint] = link
            }
        }
        listedByRemovedIssuer = listed
        self.byIdentity = byIdentity
        hasRevoked = byIdentity.values.contains(where: \.isRevoked) || state.authorityRevocations.contains { _ in true }
    }
}

extension TokenView {
    /// A view that can judge only CAs.
    package convenience init(ofAuthoritiesIn state: TrustState) {
        var keys = KeyRing()
        keys.follow(authoritiesIn: state)
        self.init(state: state, keys: keys)
    }

    /// Built on first use, because each log entry creates a view.
    var trustedCAs: TrustedCAs {
        knownCAs.load() ?? knownCAs.storeIfNil(TrustedCAs(in: state, keys.authorities))
    }

    package func authority(_ identity: AuthorityIdentity) -> TrustedCA {
        trustedCAs.byIdentity[identity] ?? TrustedCA(identity, revocation: state.revocation(ofAuthority: identity.text))
    }

    /// - Parameter fingerprint: Any trusted certificate of the CA.
    package func authority(ofCertificate fingerprint: String) -> TrustedCA {
        authority(keys.authorities.identity(of: fingerprint) ?? .unknown)
    }

    /// The CAs with the same name and another key, including removed ones.
    func namesakes(of identity: AuthorityIdentity) -> [TrustedCA] {
        let all: [TrustedCA] = trustedCAs.byIdentity.values.filter { $0.identity.isNamesake(of: identity) }
        return all.sorted { $0.identity.text < $1.identity.text }
    }

    /// The value of `NewAuthority.succeedsCheckedKey`. A further certificate of a trusted CA has that of the others.
    package func succeedsCheckedKey(_ identity: AuthorityIdentity) -> Bool {
        let certificates: [AuthorityRecord] = authority(identity).certificates
        guard certificates.isEmpty else { return certificates.contains(where: \.succeedsCheckedKey) }
        return state.supports(.lastingRevocations) && namesakes(of: identity).contains(where: \.isChecked)
    }

    /// The parsed certificate of a trusted CA.
    package func certificate(ofAuthority fingerprint: String) -> Certificate? {
        keys.authorities.certificate(fingerprint)
    }

    package var authorityCertificates: [Certificate] {
        state.authorities.keys.sorted().compactMap(keys.authorities.certificate)
    }
}
