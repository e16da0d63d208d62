import HashTreeCollections
import TrustStore

/// The revocations that a caller may see. A role sees those that it made, and those of its subjects and credentials.
struct VisibleRevocations: Sendable {
    /// Nil if the caller may see every revocation.
    private let roles: [RoleRecord]?
    private let state: TrustState

    init(_ exchange: Exchange) {
        roles = RoleAccess(exchange: exchange).limitingRoles(.credentials)
        state = exchange.state
    }

    func includes(_ revocation: RevocationDescription) -> Bool {
        roles?.contains { concerns(revocation, $0) } ?? true
    }

    private func concerns(_ revocation: RevocationDescription, _ role: RoleRecord) -> Bool {
        func matches(_ subject: String) -> Bool { RolePattern.matches(subject, anyOf: role.limits.subjects) }
        switch revocation {
        case .token(let record):
            if state.roleID(ofRevokedToken: record.tokenID) == role.id { return true }
            guard let token: NamedTokenRecord = state.namedTokens[record.tokenID] else { return false }
            return token.roleID == role.id || role.allows(.revoke) && matches(token.subject)
        case .descendants: return false
        case .broad(let record):
            if record.roleID == role.id { return true }
            switch record.target {
            case .subject(let subject, _): return matches(subject)
            case .certificate(let fingerprint):
                let entry: TrustedCertificateRecord? = state.certificateEntry(everNamed: fingerprint)
                let issued: IssuedCertificateRecord? = state.issuedCertificates[fingerprint]
                return entry?.roleID == role.id || issued?.roleID == role.id
                    || role.allows(.revoke) && (entry?.name ?? issued?.subject).map(matches) == true
            case .key, .everything, .issuer, .session, .formerAuthority, .formerCertificate: return false
            }
        }
    }
}
