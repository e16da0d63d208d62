/// What is wrong with a genuine token, in as much detail as an explanation needs. Whoever only asks gets the reason.
enum TokenFault: Equatable {
    // Its claims, whenever it is used.
    case missing([String])
    case scopesDiffer
    case idNotRevocable
    /// One of the lists that say what it was made from.
    case unreadableLine(String)
    case unreadableParentTime
    case unreadableTrace
    case unreadableClientCertificate
    /// Of a trusted issuer.
    case logoutToken, subjectNotRevocable, outlivesSession

    // Whom it comes from.
    case ofAnotherIssuer
    case clientRefused(String, RejectionReason)
    case parentKeyGone(String)
    case parentClientGone(String)
    case parentSignerRefused(String, RejectionReason)

    // The time.
    case certificateNotValid, expired, early, datedAhead

    // Revocations.
    case tokenRevoked, certificateRevoked, subjectRevoked, issuerRevoked, sessionEnded, everythingRevoked
    /// A principal in its trace is revoked with its descendants.
    case ancestorRevoked
    case refusedByList(certificate: String, RejectionReason)
    /// The role through which it was issued is removed or narrower now.
    case roleChanged

    // What the one who asks needs.
    case bindingNotMet, audienceNotMeant, scopeNotPermitted
    /// It was made with the certificate of somebody who is restricted, and so permits nothing.
    case makerRestricted(String)
    /// A trusted issuer's token, for which no rule gives anything.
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
        case .roleChanged: .roleChanged
        case .bindingNotMet: .certificateBindingMismatch
        case .audienceNotMeant: .audienceMismatch
        case .scopeNotPermitted, .makerRestricted: .insufficientScope
        case .noRuleMet: .noRuleMet
        }
    }
}
