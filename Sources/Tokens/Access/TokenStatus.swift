package import TrustStore

/// The word that lists show for a `CredentialStanding`.
package enum TokenStatus: String, Sendable, CaseIterable {
    case active, expired, revoked, disabled
    /// The subject is suspended, or something else that can pass blocks the credential, such as a narrowed role.
    case suspended

    package static var namesText: String { allCases.map(\.rawValue).joined(separator: ", ") }

    package init(_ standing: CredentialStanding) {
        switch standing {
        case .works: self = .active
        case .revoked, .blocked(.certificateRevoked): self = .revoked
        case .expired, .blocked(.expired), .blocked(.certificateExpired): self = .expired
        case .blocked(.keyDisabled): self = .disabled
        case .blocked: self = .suspended
        }
    }

    package init(of record: NamedTokenRecord, in view: TokenView, at now: Int64) {
        self.init(view.standing(of: record, at: now))
    }
}
