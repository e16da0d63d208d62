internal import HashTreeCollections
internal import JOSE
internal import Notation
internal import TrustStore

/// The `revocation` step: the revocation, suspension or CRL that rejects the token.
extension RuleWords {
    mutating func tellRevocation(_ fault: TokenFault?) {
        let name =
            switch token.method {
            case .cluster: "jti"
            case .certificate, .issuer: "hash of the signed content"
            case .imported: "hash of the token"
            }
        guard token.method != .cluster || token.claims["jti"]?.stringValue != nil else {
            return walk.skip(.revocation, "there is no \(name) to look up")
        }
        let revocations = view.state.broadRevocations
        switch fault {
        case nil:
            walk.pass(
                .revocation,
                "\(name) \(QuotedText.quoted(token.tokenID)) is not among the \(view.state.revokedTokens.count) revoked tokens, and the subject, key and certificate are not revoked"
            )
        case .refusedByList(let fingerprint, let reason)?:
            let isRevoked = reason == .certificateRevoked
            walk.fail(
                .revocation, reason,
                isRevoked
                    ? "certificate \(fingerprint) is listed in its issuer's CRL"
                    : "the CRL that covers certificate \(fingerprint) is past its nextUpdate time",
                hint: isRevoked ? "use another certificate" : "import a newer CRL with `credence authority import-crl`")
        case .tokenRevoked?:
            let ids = [token.tokenID] + token.lineage.tokenIDs
            guard let record = ids.lazy.compactMap({ [view] in view.state.revokedTokens[$0] }).first else { return }
            let what =
                record.tokenID == token.tokenID ? "the token was" : "the token that this one was derived from was"
            failRevoked(.tokenRevoked, what, record.id, record.createdAt, record.createdBy, record.reason)
        case .ancestorRevoked?:
            guard let record = view.state.revocation(covering: token.trace) else { return }
            let what =
                "the token descends from \(ExplainerWalk.shown(record.name)), and everything that this credential issued was"
            failRevoked(.tokenRevoked, what, record.id, record.createdAt, record.createdBy, record.reason)
        case .certificateRevoked?:
            failBroadly(
                .certificateRevoked,
                token.allCertificates.lazy.compactMap { [view] in view.revocation(ofCertificate: $0) }.first)
        case .issuerRevoked?: failBroadly(.tokenRevoked, token.issuerRevocationName.flatMap { revocations[$0] })
        case .sessionEnded?: failBroadly(.tokenRevoked, token.sessionRevocationName.flatMap { revocations[$0] })
        case .subjectRevoked?: failBroadly(.subjectRevoked, revocations[token.subjectRevocationName])
        case .keyDisabled?:
            failHeld(
                .keyDisabled, "the key was disabled", view.state.namedTokens[token.tokenID]?.apiKey?.disabled,
                remedy: .enable(key: token.tokenID))
        case .subjectSuspended?:
            failHeld(
                .subjectSuspended, "its subject was suspended", view.state.suspension(of: token.subject)?.hold,
                remedy: .resume(subject: token.subject))
        case .some: failBroadly(.tokenRevoked, revocations[RevocationTarget.nameOfEverything])
        }
    }

    private mutating func failHeld(
        _ reason: RejectionReason, _ what: String, _ hold: Hold?, remedy: Remedy
    ) {
        let cause: String = hold.map { walk.cause(at: $0.createdAt, by: $0.createdBy, reason: $0.reason) } ?? ""
        walk.fail(
            .revocation, reason, "\(what) \(cause)",
            hint: "to reverse this, run `\(remedy.command)`")
    }

    private mutating func failBroadly(_ reason: RejectionReason, _ record: BroadRevocationRecord?) {
        guard let record else { return }
        var what = record.target.kind == .everything ? "every token was" : "its \(record.target.kind.rawValue) was"
        if let before = record.target.before {
            var issued =
                token.issuedAt.map { "this token was issued at \(ExplainerWalk.instant($0))" }
                ?? "this token has no issue time"
            if let first = token.lineage.issuedAt {
                issued +=
                    first > 0
                    ? ", its parent token at \(ExplainerWalk.instant(first))"
                    : ", its parent token has no issue time"
            }
            what = "\(issued), and the revocation covers tokens issued up to \(ExplainerWalk.instant(before)): \(what)"
        }
        if record.target.kind == .everything, IssuerTimes.isWithinAllowance(token, of: record, in: view) {
            what =
                "the cutoff is \(IssuerClock.allowanceSeconds(in: view.state)) s later for external issuers, whose clocks may be ahead; \(what)"
        }
        failRevoked(reason, what, record.id, record.createdAt, record.createdBy, record.reason)
    }

    private mutating func failRevoked(
        _ reason: RejectionReason, _ what: String, _ id: String, _ createdAt: Int64, _ createdBy: String, _ why: String?
    ) {
        let hint =
            reason == .certificateRevoked
            ? "use another certificate, or undo the revocation with `credence revoke undo \(id)`"
            : "request a new token" + (reason == .tokenRevoked ? "; a revoked token cannot be restored" : "")
        walk.fail(
            .revocation, reason,
            "\(what) revoked by entry \(id) \(walk.cause(at: createdAt, by: createdBy, reason: why))",
            hint: hint)
    }
}
