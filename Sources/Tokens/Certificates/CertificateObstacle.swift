internal import Crypto

/// Why a CA or a CRL makes members reject a certificate. Verdicts, statuses and explanations all derive from it.
enum CertificateObstacle: Sendable, Equatable {
    /// An administrator revoked a certificate in the chain.
    case revoked(fingerprint: String)
    /// A CRL lists a certificate in the chain.
    case listed(AuthoritySet.Link)
    case listOverdue(issuer: AuthorityIdentity)
    /// The CA needs a CRL because it has a CRL URL, or because another CA in the chain has a CRL.
    case listMissing(issuer: AuthorityIdentity)
    /// The CA's CRL applies only to other certificates.
    case notCovered(issuer: AuthorityIdentity)
    /// A CA certificate in the chain is outside its validity period.
    case notValid(fingerprint: String)
    /// The chain fails verification for this reason.
    case flawed(String)

    var reason: RejectionReason {
        switch self {
        case .revoked, .listed: .certificateRevoked
        case .listOverdue, .listMissing, .notCovered: .crlOverdue
        case .notValid: .certificateExpired
        case .flawed: .unknownCertificate
        }
    }

    /// Orders the results of alternative chains. The chain that works, or is easiest to repair, has the lowest rank.
    static func rank(_ obstacle: CertificateObstacle?) -> Int {
        switch obstacle {
        case nil: 0
        case .listOverdue, .listMissing, .notCovered: 1
        case .revoked, .listed: 2
        case .flawed: 3
        case .notValid: 4
        }
    }
}
