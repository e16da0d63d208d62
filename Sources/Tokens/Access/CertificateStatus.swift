/// The word that lists show for the `CredentialStanding` of a trust store entry or a trusted CA.
package enum CertificateStatus: String, Sendable, CaseIterable {
    case active, blocked, expired, revoked

    package init(_ standing: CredentialStanding) {
        switch TokenStatus(standing) {
        case .active: self = .active
        case .expired: self = .expired
        case .revoked: self = .revoked
        case .disabled, .suspended: self = .blocked
        }
    }
}
