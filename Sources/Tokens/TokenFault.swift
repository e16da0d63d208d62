/// Why a token with a valid signature is rejected, in enough detail for an explanation. Other callers get only
/// `reason`.
enum TokenFault: Equatable {
    // Invalid claims. These faults do not depend on when the token is used.
    /// The names of the required claims that the token lacks.
    case missing([String])
    /// The claims `scope` and `Allow` list different scopes.
    case scopesDiffer
    case idNotRevocable
    /// A lineage claim, such as `parent_jti`, is malformed.
    case unreadableLine(String)
    case unreadableParentTime
    case unreadableTrace
    case unreadableClientCertificate
    /// These apply only to tokens of a trusted issuer.
    /// `outlivesSession` means that a token with a `sid` lives longer than the revocation of a session is stored.
    case logoutToken, subjectNotRevocable, outlivesSession

    // Origin.
    case ofAnotherIssuer
    case clientRefused(String, RejectionReason)
    case parentKeyGone(String)
    case parentClientGone(String)
    case parentSignerRefused(String, RejectionReason)

    // Validity period.
    /// `early` refers to `nbf`. `datedAhead` means that the `iat` of a trusted issuer's token is too far in the future.
    case certificateNotValid, expired, early, datedAhead

    // Revocations.
    case tokenRevoked, certificateRevoked, subjectRevoked, issuerRevoked, sessionEnded, everythingRevoked
    /// A principal in its trace is revoked with its descendants.
    case ancestorRevoked
    /// Unlike a revocation, these can be lifted.
    case subjectSuspended, keyDisabled
    /// A CRL causes the rejection of a certificate on which the token depends.
    case refusedByList(certificate: String, RejectionReason)
    /// The role through which the token was issued has been removed or narrowed.
    case roleChanged

    // Requirements of the caller.
    case bindingNotMet, audienceNotMeant, scopeNotPermitted, projectNotGranted
    /// The token was created with a restricted certificate, so it grants no scopes.
    case makerRestricted(String)
    /// The token is from a trusted issuer and matches none of its rules.
    case noRuleMet
}

extension TokenFault {
    var reason: RejectionReason {
        switch self {
        case .missing: .missingClaim
        case .unreadableTrace: .malformed
        case .ancestorRevoked: .tokenRevoked
        case .scopesDiffer, .idNotRevocable, .unreadableLine, .unreadableParentTime, .unreadableClientCertificate,
            .logoutToken, .subjectNotRevocable, .outlivesSession:
            .malformed
        case .ofAnotherIssuer: .issuerMismatch
        case .clientRefused(_, let reason), .parentSignerRefused(_, let reason), .refusedByList(_, let reason): reason
        case .parentKeyGone: .keyRetired
        case .parentClientGone: .unknownCertificate
        case .certificateNotValid: .certificateExpired
        case .expired: .expired
        case .early, .datedAhead: .notYetValid
        case .tokenRevoked, .issuerRevoked, .sessionEnded, .everythingRevoked: .tokenRevoked
        case .certificateRevoked: .certificateRevoked
        case .subjectRevoked: .subjectRevoked
        case .subjectSuspended: .subjectSuspended
        case .keyDisabled: .keyDisabled
        case .roleChanged: .roleChanged
        case .bindingNotMet: .certificateBindingMismatch
        case .audienceNotMeant: .audienceMismatch
        case .scopeNotPermitted, .makerRestricted: .insufficientScope
        case .projectNotGranted: .projectMismatch
        case .noRuleMet: .noRuleMet
        }
    }
}
