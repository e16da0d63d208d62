import Crypto
import HashTreeCollections
import Synchronization
import TrustStore

/// Finds the certificates of one state in another state, where they may have other fingerprints.
///
/// A renewal changes the fingerprint of a client's certificate or of a CA's, and either state may have renewed it.
struct CertificateRelatives {
    /// The state in which to search.
    private let target: TrustState
    /// The state from which the records and the fingerprints come.
    private let source: TrustState
    private let targetEntriesByOrigin: [String: TrustedCertificateRecord]

    init(in target: TrustState, of source: TrustState) {
        self.target = target
        self.source = source
        let pairs = target.certificates.values.map { ($0.originalFingerprint, $0) }
        targetEntriesByOrigin = Dictionary(pairs, uniquingKeysWith: { first, _ in first })
    }

    /// The target's trust store entry for the same client:
    ///
    /// 1. The entry with the same certificate.
    /// 2. Otherwise, the entry that began with the same certificate, before any renewal.
    func entry(of record: TrustedCertificateRecord) -> TrustedCertificateRecord? {
        target.certificates[record.fingerprint] ?? targetEntriesByOrigin[record.originalFingerprint]
    }

    /// The target's certificates that must be revoked too, if the source has revoked this one.
    ///
    /// A revocation already reaches a certificate that the target knows, so there are only two cases:
    ///
    /// 1. The target lacks this certificate of a CA. Its relatives are the target's certificates of that CA.
    /// 2. No entry of the target has ever had this client certificate. Its relative is that client's current one.
    func revokedTogether(with fingerprint: String) -> [String] {
        // Case 1.
        let isKnownAuthority: Bool = target.authorities[fingerprint] != nil
        if !isKnownAuthority, let authority: AuthorityRecord = source.authorities[fingerprint] {
            return target.authorities(withIdentity: authority.identity).map(\.fingerprint)
        }

        // Case 2.
        let isKnownClient: Bool = target.certificateEntry(everNamed: fingerprint) != nil
        if !isKnownClient, let record: TrustedCertificateRecord = source.certificateEntry(everNamed: fingerprint) {
            return entry(of: record).map { [$0.fingerprint] } ?? []
        }
        return []
    }
}

extension TrustedCertificateRecord {
    /// The entry's first certificate. `renewal` records the renewals that the client made itself, and `firstFingerprint`
    /// records those that the cluster CA made.
    fileprivate var originalFingerprint: String { renewal?.former.first ?? firstFingerprint }
}

extension NewAuthority {
    private static let knownIdentitiesMax: Int = 1_024
    /// By DER. A comparison looks for the relatives of each CA among all others, and parsing takes most of that time.
    private static let knownIdentities: Mutex<[[UInt8]: String]> = Mutex([:])

    /// The CA's name and key. A certificate that cannot be parsed has no relatives.
    var identity: String {
        Self.knownIdentities.withLock { known in
            if let identity: String = known[certificate] { return identity }
            guard let parsed = try? Certificate(der: certificate) else { return fingerprint }
            if known.count == Self.knownIdentitiesMax { known = [:] }
            known[certificate] = parsed.issuerIdentity.text
            return parsed.issuerIdentity.text
        }
    }
}

extension AuthorityRecord {
    var identity: String { NewAuthority(fingerprint: fingerprint, certificate: certificate, name: name).identity }
}

extension TrustState {
    /// The certificates of one CA, sorted by fingerprint.
    func authorities(withIdentity identity: String) -> [AuthorityRecord] {
        authorities.values.filter { $0.identity == identity }.sorted { $0.fingerprint < $1.fingerprint }
    }
}
