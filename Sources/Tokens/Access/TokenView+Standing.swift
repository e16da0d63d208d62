internal import Crypto
internal import HashTreeCollections
package import TrustStore

/// Derives the standing of each kind of credential from the rules that verification uses.
extension TokenView {
    package func standing(of record: NamedTokenRecord, at now: Int64) -> CredentialStanding {
        if let token: VerifiedToken = StoredTokenRules.token(of: record, in: self, at: now) {
            return standing(of: token, at: now)
        }
        // The token's signing key is retired or removed, or its record is unreadable.
        return TokenRules.isExpired(record.expiresAt, at: now) ? .expired : .revoked
    }

    /// The most lasting fault decides, although verification reports the first one.
    func standing(of token: VerifiedToken, at now: Int64) -> CredentialStanding {
        let faults: [TokenFault] = faults(of: token, at: now)
        guard let first: TokenFault = faults.first else { return .works }
        if token.isExpiryFinal, faults.contains(.expired) { return .expired }
        if faults.contains(where: { ends(token, $0, at: now) }) { return .revoked }
        return .blocked(first.reason)
    }

    /// What each check finds, for a caller that has the certificate of a bound token and requires no scope or audience.
    func faults(of token: VerifiedToken, at now: Int64) -> [TokenFault] {
        var expectation = Expectation()
        expectation.isBindingAsked = false
        var listener = AllFaults()
        TokenRules.judge(token, in: self, at: now, expecting: expectation, telling: &listener)
        return listener.faults
    }

    /// Whether the fault ends the token: it comes from invalid claims, a revocation or a removal. There is no default,
    /// so a new fault must choose.
    private func ends(_ token: VerifiedToken, _ fault: TokenFault, at now: Int64) -> Bool {
        switch fault {
        case .missing, .scopesDiffer, .idNotRevocable, .unreadableLine, .unreadableParentTime, .unreadableTrace,
            .unreadableClientCertificate, .logoutToken, .subjectNotRevocable, .outlivesSession:
            return true
        case .ofAnotherIssuer, .parentKeyGone, .parentClientGone, .parentSignerRefused:
            return true
        case .tokenRevoked, .certificateRevoked, .subjectRevoked, .issuerRevoked, .sessionEnded, .everythingRevoked,
            .ancestorRevoked:
            return true
        case .clientRefused(_, .insufficientScope), .clientRefused(_, .audienceMismatch),
            .clientRefused(_, .clientChanged), .clientRefused(_, .roleChanged), .clientRefused(_, .crlOverdue):
            // This can pass. But the check stopped here, so it has not looked at the other clients and at the parents.
            let hasLostClient: Bool = !token.secretClients.allSatisfy(isClient)
            return hasLostClient || TokenRules.parents(of: token, in: self, at: now) != nil
        case .clientRefused:
            return true
        case .refusedByList(_, let reason):
            return reason != .crlOverdue
        case .roleChanged:
            // A role that is created again has another ID.
            guard let roleID: String = token.roles?.issuedThrough else { return false }
            return state.roles[roleID] == nil
        case .expired, .certificateNotValid, .early, .datedAhead, .subjectSuspended, .keyDisabled:
            return false
        case .bindingNotMet, .audienceNotMeant, .scopeNotPermitted, .projectNotGranted, .makerRestricted, .noRuleMet:
            return false
        }
    }

    /// An expired certificate that is renewable has not ended, because a setting or a lost renewal can bring it back.
    /// A certificate in a CRL has not ended either, because its CA may only have put it on hold.
    package func standing(of record: TrustedCertificateRecord, at now: Int64) -> CredentialStanding {
        if revocation(ofCertificate: record.fingerprint) != nil { return .revoked }
        let refusal: RejectionReason? = listRefusal(ofEntry: record, at: now)
        if let validity = CertificateEnd.validity(ofDER: record.certificate) {
            if now > min(validity.notAfterAt, record.trustedUntil ?? .max) {
                if refusal == .certificateRevoked { return .revoked }
                return record.isRenewable ? .blocked(.certificateExpired) : .expired
            }
            if now < validity.notBeforeAt, refusal == nil { return .blocked(.notYetValid) }
        }
        return refusal.map(CredentialStanding.blocked) ?? .works
    }

    /// The standing of one certificate of a CA. If it has expired or is in a CRL, another one may still admit clients.
    package func standing(of record: AuthorityRecord, at now: Int64) -> CredentialStanding {
        if revocation(ofCertificate: record.fingerprint) != nil { return .revoked }
        guard let certificate: Certificate = keys.authorities.certificate(record.fingerprint) else {
            return .blocked(.unknownCertificate)
        }
        if now >= certificate.notAfterAt { return .expired }
        if let link = keys.authorities.link(above: certificate), isListed(link) { return .blocked(.certificateRevoked) }
        guard let obstacle = obstacle(forClientsOf: certificate.issuerIdentity, at: now) else { return .works }
        return .blocked(obstacle.reason)
    }

    func standing(of token: AddTokenRecord, at now: Int64) -> CredentialStanding {
        if token.isExpired(at: now) { return .expired }
        guard let roleID: String = token.roleID else { return .works }
        guard let role: RoleRecord = state.roles[roleID] else { return .revoked }
        return role.allows(token) ? .works : .blocked(.roleChanged)
    }
}

/// Collects the fault of every check.
private struct AllFaults: CheckListener {
    private(set) var faults: [TokenFault] = []

    mutating func hear(_ check: Explanation.Check, _ fault: TokenFault?) -> Bool {
        if let fault { faults.append(fault) }
        return true
    }
}
