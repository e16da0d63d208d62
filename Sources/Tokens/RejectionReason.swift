/// Why a token is refused; the same strings in every answer, log line and explanation.
package enum RejectionReason: String, Error, Sendable, CaseIterable {
    case malformed
    case unsupportedAlgorithm = "unsupported_algorithm"
    case unknownKey = "unknown_key"
    case keyRetired = "key_retired"
    case algorithmMismatch = "algorithm_mismatch"
    case badSignature = "bad_signature"
    case expired
    case notYetValid = "not_yet_valid"
    case missingClaim = "missing_claim"
    case unknownCertificate = "unknown_certificate"
    /// The client with a secret that got it, or that asks, is no client any more, or never was.
    case unknownClient = "unknown_client"
    case certificateExpired = "certificate_expired"
    case certificateRevoked = "certificate_revoked"
    /// Whether its certificate is revoked cannot be known: a CRL is past its end, or not there.
    case crlOverdue = "crl_overdue"
    case tokenRevoked = "token_revoked"
    case subjectRevoked = "subject_revoked"
    case subjectSuspended = "subject_suspended"
    case keyDisabled = "key_disabled"
    /// It was issued through a role that has been removed, or that no longer allows it.
    case roleChanged = "role_changed"
    /// It has a fixed claim that its OAuth client no longer has.
    case clientChanged = "client_changed"
    case issuerMismatch = "issuer_mismatch"
    case audienceMismatch = "audience_mismatch"
    case insufficientScope = "insufficient_scope"
    case projectMismatch = "project_mismatch"
    /// It is a trusted issuer's, and none of the rules for that fits its claims.
    case noRuleMet = "no_rule_met"
    case certificateBindingMismatch = "certificate_binding_mismatch"
    case memberStale = "member_stale"
    /// The member does not know the time, or the log's differs from it, and the verdict depends on it.
    case clockUnsure = "clock_unsure"
    /// Only a secret can check it, and this member does not hold that: it is a verifier.
    case secretRequired = "secret_required"
}

extension RejectionReason {
    /// What whoever presents a token could have computed from the token alone, and may thus be told.
    /// And what says nothing of the token: a good one must not be thrown away over it.
    package var isDisclosable: Bool {
        switch self {
        case .malformed, .expired, .notYetValid, .unsupportedAlgorithm, .memberStale, .clockUnsure, .secretRequired: true
        // Only the holder of an otherwise valid credential learns these, and should keep the credential.
        case .subjectSuspended, .keyDisabled: true
        case .unknownKey, .keyRetired, .algorithmMismatch, .badSignature, .missingClaim, .unknownCertificate, .unknownClient,
            .certificateExpired, .certificateRevoked, .crlOverdue, .tokenRevoked, .subjectRevoked, .issuerMismatch,
            .audienceMismatch, .insufficientScope, .projectMismatch, .noRuleMet, .certificateBindingMismatch, .roleChanged, .clientChanged:
            false
        }
    }

    /// Whether the member cannot tell, whatever the token is like.
    package var isOfMember: Bool { self == .memberStale || self == .clockUnsure || self == .secretRequired }

    /// Whether another time could lead to another verdict.
    package var dependsOnTime: Bool {
        switch self {
        case .malformed, .unsupportedAlgorithm, .algorithmMismatch, .badSignature, .missingClaim, .issuerMismatch, .tokenRevoked, .secretRequired, .roleChanged, .clientChanged: false
        case .subjectSuspended, .keyDisabled: true
        case .unknownKey, .keyRetired, .expired, .notYetValid, .unknownCertificate, .unknownClient, .certificateExpired, .certificateRevoked, .crlOverdue,
            .subjectRevoked, .audienceMismatch, .insufficientScope, .projectMismatch, .noRuleMet, .certificateBindingMismatch, .memberStale, .clockUnsure:
            true
        }
    }

    /// The reason for a caller without credentials. The full one goes to the log and to explain.
    package var disclosed: String { isDisclosable ? rawValue : "invalid_token" }
}
