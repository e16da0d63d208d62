/// The access that a trust store entry or a trusted CA gives to a client. The cases are in ascending order.
package enum CertificateAccess: Sendable, Comparable {
    case metrics, restricted, administrator

    package init(type: TrustedCertificateType, isRestricted: Bool) {
        switch type {
        case .metrics: self = .metrics
        case .client: self = isRestricted ? .restricted : .administrator
        }
    }
}

extension TrustedCertificateRecord {
    package var access: CertificateAccess { CertificateAccess(type: type, isRestricted: isRestricted) }
}

extension AuthorityRecord {
    package var access: CertificateAccess { CertificateAccess(type: type, isRestricted: isRestricted) }
}
