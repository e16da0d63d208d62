internal import HashTreeCollections
internal import JOSE
internal import TrustStore

/// The `revocation` step: the revocation, suspension or CRL that rejects the token.
extension RuleWords {
    mutating func tellRevocation(_ fault: TokenFault?) {
        let idName: String =
            switch token.method {
            case .cluster: "jti"
            case .certificate, .issuer: "hash of the signed content"
            case .imported: "hash of the token"
            }
        guard token.method != .cluster || token.claims["jti"]?.stringValue != nil else {
            return walk.skip(.revocation, "there is no \(idName) to look up")
        }
        let revocations = view.state.broadRevocations
        switch fault {
        case nil:
            walk.pass(
                .revocation,
                "\(idName) \(QuotedText.quoted(token.tokenID)) is not among the \(view.state.revokedTokens.count) revoked tokens, and the subject, key and certificate are not revoked"
            )
        case .refusedByList(let fingerprint, let reason)?: failByList(fingerprint, reason)
        case .tokenRevoked?: failRevokedToken()
        case .ancestorRevoked?: failRevokedAncestor()
        case .certificateRevoked?:
            let records = token.allCertificates.lazy.compactMap { [view] in view.revocation(ofCertificate: $0) }
            failBroadly(.certificateRevoked, records.first)
        case .issuerRevoked?: failBroadly(.tokenRevoked, token.issuerRevocationName.flatMap { revocations[$0] })
        case .sessionEnded?: failBroadly(.tokenRevoked, token.sessionRevocationName.flatMap { revocations[$0] })
        case .subjectRevoked?: failBroadly(.subjectRevoked, revocations[token.subjectRevocationName])
        case .keyDisabled?:
            failReversibly(
                .keyDisabled, "the key was disabled", view.state.namedTokens[token.tokenID]?.apiKey?.disabled,
                remedy: .enable(key: token.tokenID))
        case .subjectSuspended?:
            let suspension: SuspensionRecord? = view.suspension(of: token)
            let subject: String = suspension?.subject ?? token.subject
            failReversibly(
                .subjectSuspended, subject == token.subject ? "its subject was suspended" : "its creator was suspended",
                suspension?.hold, remedy: .resume(subject: subject))
        // The only remaining fault of this check is `everythingRevoked`.
        case .some: failBroadly(.tokenRevoked, revocationOfEverything)
        }
    }

    /// Of several revocations of all tokens, the newest one whose own cutoff covers the token.
    private var revocationOfEverything: BroadRevocationRecord? {
        let records = view.state.revocationsOfEverything.compactMap { $0.applying(toAPIKey: token.isAPIKey) }
        let covering: BroadRevocationRecord? = records.last { (token.issuedAt ?? 0) <= ($0.target.before ?? 0) }
        return covering ?? view.state.revocationOfEverything(forAPIKey: token.isAPIKey)
    }

    /// The token itself is revoked by its ID, or one of its parents is.
    private mutating func failRevokedToken() {
        let ids: [String] = [token.tokenID] + token.lineage.tokenIDs
        guard let record = ids.lazy.compactMap({ [view] in view.state.revokedTokens[$0] }).first else { return }
        let opening: String =
            record.tokenID == token.tokenID ? "the token was" : "the token that this one was derived from was"
        let cause: String = walk.cause(at: record.createdAt, by: record.createdBy, reason: record.reason)
        failRevoked(.tokenRevoked, opening, entry: record.id, cause: cause)
    }

    private mutating func failRevokedAncestor() {
        guard let record = view.state.revocation(covering: token.trace) else { return }
        let opening =
            "the token descends from \(ExplainerWalk.shown(record.name)), and everything that this credential issued was"
        let cause: String = walk.cause(at: record.createdAt, by: record.createdBy, reason: record.reason)
        failRevoked(.tokenRevoked, opening, entry: record.id, cause: cause, canBeUndone: record.group != nil)
    }

    /// Reports a disabled key or a suspended subject, with the command that lifts the hold.
    private mutating func failReversibly(_ reason: RejectionReason, _ detail: String, _ hold: Hold?, remedy: Remedy) {
        let cause: String = hold.map { walk.cause(at: $0.createdAt, by: $0.createdBy, reason: $0.reason) } ?? ""
        walk.fail(.revocation, reason, "\(detail) \(cause)", hint: "to reverse this, run `\(remedy.command)`")
    }

    /// Reports a revocation that covers many tokens, such as those of one subject.
    private mutating func failBroadly(_ reason: RejectionReason, _ record: BroadRevocationRecord?) {
        guard let record else { return }
        let coversEverything = record.target.kind == .everything
        var opening: String = coversEverything ? "every token was" : "its \(record.target.kind.rawValue) was"
        if let before = record.target.before {
            opening =
                "\(issueTimes), and the revocation covers tokens issued up to \(ExplainerWalk.instant(before)): \(opening)"
        }
        if coversEverything, IssuerTimes.isWithinAllowance(token, of: record, in: view) {
            opening =
                "the cutoff is \(IssuerClock.allowanceSeconds(in: view.state)) s later for external issuers, whose clocks may be ahead; \(opening)"
        }
        let cause: String = walk.cause(at: record.createdAt, by: record.createdBy, reason: record.reason)
        failRevoked(reason, opening, entry: record.id, cause: cause, canBeUndone: record.isReversible)
    }

    /// Says when the token and its oldest parent were issued.
    private var issueTimes: String {
        var text = "this token has no issue time"
        if let issuedAt: Int64 = token.issuedAt { text = "this token was issued at \(ExplainerWalk.instant(issuedAt))" }
        guard let parentIssuedAt: Int64 = token.lineage.issuedAt else { return text }
        // Zero stands for a parent without an issue time.
        guard parentIssuedAt > 0 else { return text + ", its parent token has no issue time" }
        return text + ", its parent token at \(ExplainerWalk.instant(parentIssuedAt))"
    }

    /// - Parameter opening: the words before "revoked", such as "the token was".
    private mutating func failRevoked(
        _ reason: RejectionReason, _ opening: String, entry id: String, cause: String, canBeUndone: Bool = false
    ) {
        let hint: String =
            switch reason {
            case .certificateRevoked:
                "use another certificate, or undo the revocation with `credence revoke undo \(id)`"
            case .tokenRevoked where canBeUndone:
                "request a new token, or undo the whole revocation with `credence revoke undo \(id)`"
            case .tokenRevoked: "request a new token; a revoked token cannot be restored"
            default: "request a new token"
            }
        walk.fail(.revocation, reason, "\(opening) revoked by entry \(id) \(cause)", hint: hint)
        walk.found(.revocation(id: id))
    }

    private mutating func failByList(_ fingerprint: String, _ reason: RejectionReason) {
        let words = AuthorityWords(in: view, at: walk.now)
        let entry: TrustedCertificateRecord? = view.state.certificateEntry(presented: fingerprint)
        let obstacle: CertificateObstacle? = entry.flatMap { view.listObstacle(ofEntry: $0, at: walk.now) }
        let cause: String = obstacle.map(words.detailedCause) ?? reason.rawValue
        walk.fail(
            .revocation, reason, "certificate \(fingerprint) is rejected: \(cause)",
            hint: obstacle.map { words.advice(for: $0) })
    }
}
