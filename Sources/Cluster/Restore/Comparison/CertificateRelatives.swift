import Crypto
import HashTreeCollections
import TrustStore

/// Matches the certificates of two histories. Either history may have renewed a client's certificate, or a CA's.
struct CertificateRelatives {
    private let target: TrustState
    private let source: TrustState
    /// The entries of `target`, by their original fingerprints.
    private let entries: [String: TrustedCertificateRecord]

    init(in target: TrustState, of source: TrustState) {
        self.target = target
        self.source = source
        entries = Dictionary(target.certificates.values.map { ($0.originalFingerprint, $0) }) { first, _ in first }
    }

    /// The entry in the target that has the same owner as this one.
    func entry(of record: TrustedCertificateRecord) -> TrustedCertificateRecord? {
        target.certificates[record.fingerprint] ?? entries[record.originalFingerprint]
    }

    /// The other certificates in the target that a revocation of this one would cover, if the target knew both.
    func fingerprints(of fingerprint: String) -> [String] {
        if let authority = source.authorities[fingerprint], target.authorities[fingerprint] == nil {
            return target.authorities(withIdentity: authority.identity).map(\.fingerprint)
        }
        guard let record = source.certificateEntry(everNamed: fingerprint), let kept = entry(of: record),
            target.certificateEntry(everNamed: fingerprint) == nil
        else { return [] }
        return [kept.fingerprint]
    }
}

extension TrustedCertificateRecord {
    /// Identifies the entry across the renewals of the cluster CA, and across those of its owner.
    fileprivate var originalFingerprint: String { renewal?.former.first ?? firstFingerprint }
}

extension AuthorityRecord {
    /// The CA's name and key. A certificate that cannot be parsed has no relatives.
    var identity: String { (try? Certificate(der: certificate))?.issuerIdentity ?? fingerprint }
}

extension TrustState {
    /// The certificates of one CA, sorted by fingerprint.
    func authorities(withIdentity identity: String) -> [AuthorityRecord] {
        authorities.values.filter { $0.identity == identity }.sorted { $0.fingerprint < $1.fingerprint }
    }
}
