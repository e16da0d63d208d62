internal import HashTreeCollections
internal import JOSE
internal import TrustStore

/// Hears what each check finds, so that the same list serves who decides and who explains.
protocol CheckListener {
    /// - Parameter fault: nil where there is nothing to find fault with.
    /// - Returns: whether to go on to the next check.
    mutating func hear(_ check: Explanation.Check, _ fault: TokenFault?) -> Bool
}

/// For a verdict: the first fault decides.
struct FirstFault: CheckListener {
    private(set) var reason: RejectionReason?

    mutating func hear(_ check: Explanation.Check, _ fault: TokenFault?) -> Bool {
        guard let fault else { return true }
        reason = fault.reason
        return false
    }
}

/// The rules that are asked each time, also of a token whose signature is cached.
enum TokenRules {
    static func judge(
        _ token: VerifiedToken, in view: TokenView, at now: Int64, expecting expectation: Expectation, telling listener: inout some CheckListener
    ) {
        // Asked first and used below: meanwhile the processor fetches what it needs for this from memory.
        let mayBeRevoked = view.state.revokedTokens.mayContain(token.revocationKey)
        guard listener.hear(.issuer, origin(token, in: view, at: now)),
            listener.hear(.times, times(token, in: view, at: now)),
            listener.hear(.revocation, revocation(token, mayBeRevoked: mayBeRevoked, in: view, at: now) ?? hold(on: token, in: view)),
            listener.hear(.role, role(token, in: view)),
            listener.hear(.binding, isBindingMet(token.binding, by: expectation) ? nil : .bindingNotMet),
            listener.hear(.audience, view.isMeant(token, for: expectation.audience) ? nil : .audienceNotMeant),
            listener.hear(.scope, scope(token, in: view, expecting: expectation))
        else { return }
        if let project: String = expectation.project {
            _ = listener.hear(.project, view.projectAccess(of: token, at: now).includes(project) ? nil : .projectNotGranted)
        } else if expectation.audience.isOfService, view.isOnlyForProjects(token, at: now) {
            _ = listener.hear(.project, .projectNotGranted)
        }
    }

    /// Who issued it, the client that got it, and the tokens that it was made from.
    private static func origin(_ token: VerifiedToken, in view: TokenView, at now: Int64) -> TokenFault? {
        guard token.method == .cluster else { return nil }
        guard isIssued(by: view.state.cluster, token.issuer) else { return .ofAnotherIssuer }
        // What a client got goes when its certificate is trusted no more, and what was made of a token when that one's key is.
        if token.client != nil || !token.secretClients.isEmpty, let refused = view.clientRefusal(of: token, at: now) {
            return .clientRefused(refused.client, refused.reason)
        }
        return parents(of: token, in: view, at: now)
    }

    /// The keys and the clients of the tokens from which this one was exchanged.
    static func parents(of token: VerifiedToken, in view: TokenView, at now: Int64) -> TokenFault? {
        let lineage = token.lineage
        guard !lineage.keyIDs.isEmpty || !lineage.clients.isEmpty else { return nil }
        if let gone = lineage.keyIDs.first(where: { !view.isInForce(keyNamed: $0, at: now) }) { return .parentKeyGone(gone) }
        if let gone = lineage.clients.first(where: { !view.isClient($0) }) { return .parentClientGone(gone) }
        for id in lineage.keyIDs {
            if let reason = view.refusal(ofSigner: id, at: now) { return .parentSignerRefused(id, reason) }
        }
        return nil
    }

    private static func times(_ token: VerifiedToken, in view: TokenView, at now: Int64) -> TokenFault? {
        if let validity = token.certificateValidity, !validity.contains(now) { return .certificateNotValid }
        if isExpired(token.expiresAt, at: now) { return .expired }
        if IssuerTimes.isDatedAhead(token, in: view, at: now) { return .datedAhead }
        return isEarly(token.notBeforeAt, at: now, in: view) ? .early : nil
    }

    private static func revocation(_ token: VerifiedToken, mayBeRevoked: Bool, in view: TokenView, at now: Int64) -> TokenFault? {
        let revoked = view.state.revokedTokens
        if mayBeRevoked, revoked.contains(token.revocationKey) { return .tokenRevoked }
        if token.lineage.tokenIDs.contains(where: { revoked.contains($0) }) { return .tokenRevoked }
        if !view.state.broadRevocations.isEmpty, let fault = broadRevocation(of: token, in: view, at: now) { return fault }
        if !view.state.descendantRevocations.isEmpty, view.state.revocation(covering: token.trace) != nil { return .ancestorRevoked }
        guard view.checksRevocationLists else { return nil }
        // Of the certificates it speaks for, comes from or is bound to, as far as they have entries.
        for fingerprint in token.allCertificates {
            if let reason = view.listRefusal(ofCertificate: fingerprint, at: now) { return .refusedByList(certificate: fingerprint, reason) }
        }
        return nil
    }

    /// Of whom it speaks for, of the certificate it comes from or is bound to, and of everything that was issued.
    static func broadRevocation(of token: VerifiedToken, in view: TokenView, at now: Int64) -> TokenFault? {
        let revocations = view.state.broadRevocations
        if token.certificateRevocationNames.contains(where: { revocations[$0] != nil }) { return .certificateRevoked }
        if token.certificates.contains(where: { view.revocation(beforeRenewalsOf: $0) != nil }) { return .certificateRevoked }
        if let thumbprint = token.boundThumbprint, view.revocation(ofCertificate: thumbprint) != nil { return .certificateRevoked }
        if let thumbprint = token.boundThumbprint, view.isEndedByForcedRenewal(thumbprint) { return .certificateRevoked }
        let parentIssuedAt = token.lineage.issuedAt
        if let record = revocations[token.subjectRevocationName], isIssued(token.issuedAt, from: parentIssuedAt, upTo: record, at: now) {
            return .subjectRevoked
        }
        if let record = token.issuerRevocationName.flatMap({ revocations[$0] }), isIssued(token.issuedAt, from: parentIssuedAt, upTo: record, at: now) {
            return .issuerRevoked
        }
        if let name = token.sessionRevocationName, revocations[name] != nil { return .sessionEnded }
        if let record = view.state.revocationOfEverything(forAPIKey: token.isAPIKey), !isYounger(token, than: record, in: view) {
            let parentIssuedAt = isYounger(firstOf: token.lineage.keyIDs, than: record, in: view) ? nil : parentIssuedAt
            if isIssued(token.issuedAt, from: parentIssuedAt, upTo: record, at: now) { return .everythingRevoked }
            if IssuerTimes.isWithinAllowance(token, of: record, in: view) { return .everythingRevoked }
        }
        return nil
    }

    private static func hold(on token: VerifiedToken, in view: TokenView) -> TokenFault? {
        if token.apiKey?.isDisabled == true { return .keyDisabled }
        return !view.state.suspensions.isEmpty && view.suspension(of: token) != nil ? .subjectSuspended : nil
    }

    private static func role(_ token: VerifiedToken, in view: TokenView) -> TokenFault? {
        guard let id = token.roles?.issuedThrough else {
            return view.exceededLimit(of: token).map { $0.isOfRole ? .roleChanged : .audienceNotMeant }
        }
        return view.refusal(of: token, byRole: id) == nil ? nil : .roleChanged
    }

    private static func scope(_ token: VerifiedToken, in view: TokenView, expecting expectation: Expectation) -> TokenFault? {
        if let foreign = token.foreign, foreign.grant == nil { return .noRuleMet }
        if !token.scopes.names.isEmpty, let maker = view.restrictedMaker(of: token) { return .makerRestricted(maker) }
        return expectation.scope.map(token.scopes.permitsAll) ?? true ? nil : .scopeNotPermitted
    }

    // MARK: - Single questions

    /// Whether a token's key says that it was made after everything was revoked, which destroys the cluster's own imported key.
    /// One that reaches into the future counts keys by their time as well.
    private static func isYounger(_ token: VerifiedToken, than record: BroadRevocationRecord, in view: TokenView) -> Bool {
        guard token.method == .imported, token.issuedAt == nil else { return false }
        return isYounger(importedKey: token.keyID, than: record, in: view)
    }

    static func isYounger(importedKey id: String, than record: BroadRevocationRecord, in view: TokenView) -> Bool {
        guard let key = view.state.importedKeys[id], key.origin == .cluster || key.isFirstImport, let before = record.target.before else { return false }
        return before <= record.createdAt ? key.version > record.index : key.createdAt > before
    }

    /// Of tokens that were made from one which does not say when it was issued, since its key says that.
    private static func isYounger(firstOf keys: [String], than record: BroadRevocationRecord, in view: TokenView) -> Bool {
        keys.first.map { isYounger(importedKey: $0, than: record, in: view) } ?? false
    }

    /// As below, of a token and of the oldest one that it was made from.
    private static func isIssued(_ issuedAt: Int64?, from parentIssuedAt: Int64?, upTo record: BroadRevocationRecord, at now: Int64) -> Bool {
        isIssued(issuedAt, upTo: record, at: now) || parentIssuedAt.map { isIssued($0, upTo: record, at: now) } ?? false
    }

    /// A token that does not say when it was issued may be as old as anything. The second itself counts: a token issued in
    /// it, before the revocation, must not live on.
    static func isIssued(_ issuedAt: Int64?, upTo record: BroadRevocationRecord, at now: Int64) -> Bool {
        // Nor does one that says a time to come: some signers write what they like.
        guard let before = record.target.before, let issuedAt, issuedAt <= now + issuedAheadSecondsMax else { return true }
        return issuedAt <= before
    }

    /// How far clocks of those who issue may run ahead, as far as a revocation may reach.
    static let issuedAheadSecondsMax: Int64 = 600

    /// RFC 8725 §3.11: what else the cluster's keys may come to sign (status lists, for one) carries
    /// another `typ` and is not a token. Compared as media types are, without case.
    static func checkType(_ header: JOSEHeader) throws(RejectionReason) {
        guard let written = header.type, !written.hasSameBytes(as: "JWT") else { return }
        let type = written.lowercased()
        guard ["jwt", "at+jwt", "application/jwt", "application/at+jwt"].contains(type) else { throw .malformed }
    }

    static func isIssued(by cluster: ClusterRecord?, _ issuer: String?) -> Bool {
        guard let cluster, let issuer else { return false }
        return cluster.issuer.hasSameBytes(as: issuer) || cluster.formerIssuers.contains { $0.issuer.hasSameBytes(as: issuer) }
    }

    /// A token without `kid` that names another issuer is meant for whoever that is.
    static func isForeign(_ issuer: String?, _ header: JOSEHeader, _ cluster: ClusterRecord?) -> Bool {
        header.keyID == nil && !(issuer?.isEmpty ?? true) && !isIssued(by: cluster, issuer)
    }

    /// RFC 7519 §4.1.4: over in the second that `exp` names, without a leeway. Nil never ends.
    static func isExpired(_ expiresAt: Int64?, at now: Int64) -> Bool { expiresAt.map { now >= $0 } ?? false }

    /// Clients' clocks run ahead: `nbf` has a leeway, a setting of the cluster.
    static func isEarly(_ notBeforeAt: Int64?, at now: Int64, in view: TokenView) -> Bool {
        guard let notBeforeAt else { return false }
        return notBeforeAt - view.state.settings.nbfLeewaySeconds > now
    }

    private static func isBindingMet(_ binding: VerifiedToken.Binding, by expectation: Expectation) -> Bool {
        switch binding {
        case .none: !expectation.isBindingRequired
        case .certificate(let thumbprint): !expectation.isBindingAsked || expectation.clientCertificateThumbprint == thumbprint
        case .unsatisfiable: false
        }
    }
}
