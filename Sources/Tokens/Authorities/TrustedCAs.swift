package import Crypto
internal import HashTreeCollections
internal import Synchronization
internal import TrustStore

/// Every CA of which a view has a certificate or a list.
final class TrustedCAs: Sendable {
    let byIdentity: [AuthorityIdentity: TrustedCA]

    init(in state: TrustState, _ set: AuthoritySet) {
        var lists: [AuthorityIdentity: [RevocationListRecord]] = [:]
        for list in state.revocationLists.values.sorted(by: { $0.id < $1.id }) where list.state != .uploading {
            guard let identity = list.retainedFor.map(AuthorityIdentity.init) ?? set.identity(of: list.authority)
            else { continue }
            lists[identity, default: []].append(list)
        }
        var byIdentity: [AuthorityIdentity: TrustedCA] = [:]
        for identity in Set(lists.keys).union(set.identities) {
            let certificates: [AuthorityRecord] = set.fingerprints(ofIssuer: identity).compactMap {
                state.authorities[$0]
            }
            byIdentity[identity] = TrustedCA(identity, certificates: certificates, lists: lists[identity] ?? [])
        }
        self.byIdentity = byIdentity
    }
}

extension TokenView {
    /// Built on first use, because each log entry creates a view.
    private var trustedCAs: TrustedCAs {
        knownCAs.load() ?? knownCAs.storeIfNil(TrustedCAs(in: state, keys.authorities))
    }

    package func authority(_ identity: AuthorityIdentity) -> TrustedCA {
        trustedCAs.byIdentity[identity] ?? TrustedCA(identity)
    }

    /// - Parameter fingerprint: Any trusted certificate of the CA.
    package func authority(ofCertificate fingerprint: String) -> TrustedCA {
        authority(keys.authorities.identity(of: fingerprint) ?? .unknown)
    }

    /// The CAs with the same name and another key, including removed ones that had a CRL.
    package func namesakes(of identity: AuthorityIdentity) -> [TrustedCA] {
        let all: [TrustedCA] = trustedCAs.byIdentity.values.filter { $0.identity.isNamesake(of: identity) }
        return all.sorted { $0.identity.text < $1.identity.text }
    }

    /// The parsed certificate of a trusted CA.
    package func certificate(ofAuthority fingerprint: String) -> Certificate? {
        keys.authorities.certificate(fingerprint)
    }

    package var authorityCertificates: [Certificate] {
        state.authorities.keys.sorted().compactMap(keys.authorities.certificate)
    }
}
