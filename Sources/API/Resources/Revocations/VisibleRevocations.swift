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

        switch revocation {
        case .token(let record):
            if state.roleID(ofRevokedToken: record.tokenID) == role.id { return true }
            guard let token: NamedTokenRecord = state.namedTokens[record.tokenID] else { return false }
            return token.roleID == role.id || role.mayRevoke(subject: token.subject)
        case .descendants: return false
        case .broad(let record):
            if record.roleID == role.id { return true }
            switch record.target {
            case .subject(let subject, _): return RolePattern.matches(subject, anyOf: role.limits.subjects)
            case .certificate(let fingerprint):
                let entry: TrustedCertificateRecord? = state.certificateEntry(everNamed: fingerprint)
                let issued: IssuedCertificateRecord? = state.issuedCertificates[fingerprint]
                if entry?.roleID == role.id || issued?.roleID == role.id { return true }
                guard let name = entry?.name ?? issued?.subject else { return false }
                return role.mayRevoke(subject: name)
            case .key, .everything, .issuer, .session, .formerAuthority, .formerCertificate: return false
            }
        }
    }
}
