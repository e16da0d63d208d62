internal import HashTreeCollections
internal import JOSE
internal import Notation
internal import TrustStore

/// Describes each result of `TokenRules` in words, including the values that were compared.
struct RuleWords: CheckListener {
    let token: VerifiedToken
    var walk: ExplainerWalk

    private var view: TokenView { walk.view }

    mutating func hear(_ check: Explanation.Check, _ fault: TokenFault?) -> Bool {
        switch check {
        case .issuer: tellOrigin(fault)
        case .times: tellTimes(fault)
        case .revocation: tellRevocation(fault)
        case .role: RoleExplanation.addStep(for: token, to: &walk)
        case .binding: tellBinding(fault)
        case .audience: tellAudience(fault)
        case .scope: tellScope(fault)
        case .size, .form, .header, .algorithm, .key, .signature, .claims, .freshness: break
        }
        return true
    }

    /// Records a failed step with the rejection reason that corresponds to the fault.
    private mutating func fail(_ check: Explanation.Check, _ fault: TokenFault, _ detail: String, hint: String? = nil) {
        walk.fail(check, fault.reason, detail, hint: hint)
    }

    mutating func tellClaims(_ fault: TokenFault?) {
        switch (fault, token.method) {
        case (.missing(let names)?, .imported):
            walk.fail(
                .claims, .missingClaim, "missing \(names.joined(separator: ", "))",
                hint: "tokens of Forest and Lotus nodes must have an Allow claim")
        case (.missing(let names)?, .issuer):
            walk.fail(
                .claims, .missingClaim, "missing \(names.joined(separator: " and "))",
                hint:
                    "tokens of external issuers must have a subject (sub) and an expiry (exp); if the subject is in another claim, set --subject-claim"
            )
        case (.missing(let names)?, _):
            walk.fail(
                .claims, .missingClaim, "missing \(names.joined(separator: ", "))",
                hint: "tokens issued by the cluster must have sub, jti and exp")
        case (.scopesDiffer?, _):
            walk.fail(
                .claims, .malformed, "the scope and Allow claims list different scopes",
                hint: "put the same scopes in both claims, or use only one of them")
        case (.logoutToken?, _):
            walk.fail(
                .claims, .malformed,
                "the events claim marks this as a provider's logout token, which is not a credential",
                hint: "send logout tokens to /oidc/backchannel-logout")
        case (.subjectNotRevocable?, _):
            walk.fail(
                .claims, .malformed,
                "sub is longer than \(StateLimits.textBytesMax) bytes or contains control characters, so the subject could not be revoked"
            )
        case (.outlivesSession?, _):
            let days = Revoke.sessionSecondsMax / 86_400
            walk.fail(
                .claims, .malformed,
                "the token has a sid and expires more than \(days) days after its iat, which is longer than sign-outs are stored"
            )
        case (.idNotRevocable?, _):
            walk.fail(
                .claims, .malformed,
                "jti is not 1 to \(StateLimits.tokenIDBytesMax) visible ASCII characters, so the token could not be revoked"
            )
        case (.unreadableLine(let line)?, _): walk.fail(.claims, .malformed, "\(line) is not a short list of ids")
        case (.unreadableTrace?, _): walk.fail(.claims, .malformed, "\(Principal.traceClaim) is not an issuance trace")
        case (.unreadableParentTime?, _): walk.fail(.claims, .malformed, "parent_iat is not a Unix time in seconds")
        case (let fault?, _):
            walk.fail(.claims, fault.reason, "\(AuthorityClient.claim) does not contain the client's certificate")
        case (nil, .cluster):
            walk.pass(.claims, "sub \(ExplainerWalk.shown(token.subject)), jti \(ExplainerWalk.shown(token.tokenID))")
        case (nil, .issuer):
            walk.pass(
                .claims,
                "sub \(ExplainerWalk.shown(token.claims["sub"]?.stringValue)), mapped to the subject \(QuotedText.quoted(token.subject))"
            )
        case (nil, .certificate):
            walk.pass(.claims, "sub \(ExplainerWalk.shown(token.subject)), whose certificate signed the token")
        case (nil, .imported):
            walk.pass(
                .claims,
                "Allow \(ExplainerWalk.list(token.claims["Allow"]?.arrayValue?.compactMap(\.stringValue))); the token's ID is its hash, \(token.tokenID)"
            )
        }
    }

    private mutating func tellOrigin(_ fault: TokenFault?) {
        // For a certificate-signed token, the issuer step is reported earlier, before the key step.
        if let foreign = token.foreign {
            return walk.pass(
                .issuer, "iss \(ExplainerWalk.shown(token.issuer)) is the trusted issuer \(foreign.issuer)")
        }
        guard token.method == .cluster else {
            if token.method == .imported {
                walk.skip(.issuer, "Forest and Lotus tokens are identified only by their key")
            }
            return
        }
        let ours = view.state.cluster?.issuer
        let detail =
            "iss is \(ExplainerWalk.shown(token.issuer)), and this cluster's issuer is \(ExplainerWalk.shown(ours))"
        let again = "request a new token with a different credential"
        switch fault {
        case nil: walk.pass(.issuer, detail)
        case .clientRefused(let client, let reason)?:
            let (what, hint) = Self.words(ofClientRefusal: reason)
            walk.fail(
                .issuer, reason, "\(detail); the token was issued to the client \(client), which \(what)", hint: hint)
        case .parentKeyGone(let key)? where IssuerKeyName(key) != nil:
            let name = IssuerKeyName(key)?.issuer ?? ""
            walk.fail(
                .issuer, .keyRetired,
                "\(detail); the token was derived from a token of the issuer \(name), which is no longer trusted, has removed that key, or now grants less access",
                hint: "request a new token with a different credential, or sign in again")
        case .parentKeyGone(let key)?:
            walk.fail(
                .issuer, .keyRetired,
                "\(detail); the token was derived from a token signed with the key \(QuotedText.quoted(key)), which is deleted or retired",
                hint: again)
        case .parentClientGone(let client)?:
            walk.fail(
                .issuer, .unknownCertificate,
                "\(detail); the token was derived from a token of the client \(QuotedText.quoted(client)), which is no longer trusted",
                hint: again)
        case .parentSignerRefused(let key, let reason)?:
            walk.fail(
                .issuer, reason,
                "\(detail); the token was derived from a token signed with the key of certificate \(key), which is not currently valid",
                hint: again)
        case let fault?:
            let differsInSlash = token.issuer.map { $0 + "/" } == ours || ours.map { $0 + "/" } == token.issuer
            fail(.issuer, fault, detail, hint: differsInSlash ? "the two differ only by a trailing slash" : nil)
        }
    }

    private static func words(ofClientRefusal reason: RejectionReason) -> (what: String, hint: String) {
        switch reason {
        case .unknownClient:
            ("has been deleted", "create a new client with `credence client create`, and request a new token")
        case .audienceMismatch:
            (
                "is not allowed the token's audience",
                "request a token for one of the audiences in `credence client show`"
            )
        case .insufficientScope: ("is no longer allowed all of the token's scopes", "request a new token")
        case .unknownCertificate:
            ("is no longer trusted", "trust the client's certificate again, and request a new token")
        default: ("has a certificate that is rejected", "request a new token with a different certificate")
        }
    }

    // MARK: - Revocations

    private mutating func tellRevocation(_ fault: TokenFault?) {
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

    // MARK: - Requirements of the caller

    private mutating func tellBinding(_ fault: TokenFault?) {
        switch token.binding {
        case .none: walk.pass(.binding, "not bound to a certificate")
        case .certificate(let thumbprint):
            guard let fault else { return walk.pass(.binding, "bound to the client certificate that was presented") }
            let presented = walk.expectation.clientCertificateThumbprint
            fail(
                .binding, fault,
                "bound to certificate \(thumbprint), but the presented certificate is \(presented ?? "none")",
                hint: presented == nil ? "present the token over TLS with that client certificate" : nil)
        case .unsatisfiable:
            walk.fail(
                .binding, .certificateBindingMismatch, "the cnf claim requires an unsupported proof of possession")
        }
    }

    private mutating func tellAudience(_ fault: TokenFault?) {
        let names = ExplainerWalk.list(token.audiences)
        if let foreign = token.foreign, !foreign.isMeant {
            let wanted = ExplainerWalk.list(view.state.issuers[foreign.issuer]?.audiences)
            return walk.fail(
                .audience, .audienceMismatch,
                "tokens of the issuer \(foreign.issuer) must have the audience \(wanted), but this token has \(names)",
                hint: token.audiences?.isEmpty ?? true
                    ? "request a token with that audience from the issuer; if it uses another claim than aud, set --audience-claim"
                    : "request a token with that audience from the issuer")
        }
        switch walk.expectation.audience {
        case .unasked: walk.skip(.audience, "no audience is required; the token has \(names)")
        case .named(let wanted), .namedIfAny(let wanted):
            let detail = "required audience \(QuotedText.quoted(wanted)); the token has \(names)"
            if let fault { fail(.audience, fault, detail) } else { walk.pass(.audience, detail) }
        }
    }

    private mutating func tellScope(_ fault: TokenFault?) {
        if let foreign = token.foreign, foreign.grant == nil { return tellNoRule(foreign) }
        let names = ExplainerWalk.list(token.scopes.names)
        if case .makerRestricted(let maker)? = fault {
            return walk.fail(
                .scope, .insufficientScope,
                "the token has \(names), but was created with the certificate \(maker), which is restricted and grants no scopes",
                hint: "request a new token with a different credential")
        }
        guard let asked = walk.expectation.scope else {
            return walk.skip(.scope, "no scope is required; the token has \(names)")
        }
        let detail = "required scope \(QuotedText.quoted(asked)); the token has \(names)"
        guard let fault else { return walk.pass(.scope, detail) }
        let isCustom = !ScopeSet.ladder.contains(asked)
        fail(
            .scope, fault, detail,
            hint: isCustom && token.scopes.permits("admin")
                ? "the admin scope does not include custom scopes; the token must list them explicitly" : nil)
    }
}

// MARK: - Rules of trusted issuers

extension RuleWords {
    private static let claimsShownMax = 32
    /// Standard claims that rules do not normally match on. They are omitted from the explanation.
    private static let claimsOfEveryToken: Set<String> = ["iss", "aud", "exp", "iat", "nbf", "jti"]

    /// Reports that no rule matches. Lists the token's claims to help the operator write a rule.
    private mutating func tellNoRule(_ foreign: ForeignOrigin) {
        let rules = view.state.issuers[foreign.issuer]?.rules ?? []
        let claims = ClaimPath.all(in: token.claims).filter { !Self.claimsOfEveryToken.contains($0.path.description) }
        let shown = claims.prefix(Self.claimsShownMax).map {
            QuotedText.quoted("\($0.path)=\(ExplainerWalk.brief($0.values))")
        }
        let more = claims.count > shown.count ? " and \(claims.count - shown.count) more" : ""
        let outdated = rules.first { $0.asNew(in: view.state).matches(token.claims) }
        walk.fail(
            .scope, .noRuleMet,
            "the issuer \(foreign.issuer) has \(rules.isEmpty ? "no rules" : "no matching rule"); the token has \(shown.joined(separator: ", "))\(more)",
            hint: outdated.map {
                "the rule \($0.name) is from an earlier version, and would match if you removed it and added it again"
            }
                ?? "to grant scopes to such tokens, run `credence issuer rule add \(ShellWord.quoted(foreign.issuer)) --match CLAIM=VALUE --scope SCOPE`"
        )
    }
}

// MARK: - Times

extension RuleWords {
    /// As seconds, this is the year 5138. A larger value is assumed to be in milliseconds.
    private static let secondsPlausibleMax: Int64 = 100_000_000_000

    private mutating func tellTimes(_ fault: TokenFault?) {
        let now = walk.now
        let leeway = view.state.settings.nbfLeewaySeconds
        var detail = "now \(ExplainerWalk.instant(now))"
        if let notBeforeAt = token.notBeforeAt {
            detail += ", nbf \(ExplainerWalk.instant(notBeforeAt)) (leeway \(leeway) s)"
        }
        if let expiresAt = token.expiresAt { detail += ", exp \(ExplainerWalk.instant(expiresAt))" }
        if let validity = token.certificateValidity {
            detail +=
                ", certificate valid from \(ExplainerWalk.instant(validity.lowerBound)) to \(ExplainerWalk.instant(validity.upperBound))"
            if case .certificateNotValid? = fault {
                let hint =
                    now < validity.lowerBound
                    ? "the certificate is not valid yet" : "renew the certificate and trust the new one"
                return walk.fail(.times, .certificateExpired, detail, hint: hint)
            }
        }
        if token.method == .imported, token.expiresAt == nil {
            detail += ", no exp: valid until the token is revoked or its key is deleted"
        }
        let units = millisecondsHint
        switch fault {
        case nil: walk.pass(.times, detail, hint: units)
        case .expired?:
            let expiresAt = token.expiresAt ?? 0
            walk.fail(
                .times, .expired, "\(detail): expired \(now - expiresAt) s ago", hint: units ?? slowClockHint(expiresAt)
            )
        case .datedAhead?:
            let allowance = IssuerClock.allowanceSeconds(in: view.state)
            walk.fail(
                .times, .notYetValid,
                "\(detail): iat is \((token.issuedAt ?? now) - now) s in the future, and at most \(allowance) s is allowed",
                hint: "correct the issuer's clock, or raise the setting nbf_leeway_seconds")
        case let fault?:
            let ahead = (token.notBeforeAt ?? 0) - now
            fail(
                .times, fault, "\(detail): becomes valid in \(ahead - leeway) s",
                hint: units
                    ?? "unless the token is intended for later use, the issuer's clock is \(ahead) s ahead of this member's clock"
            )
        }
    }

    private var millisecondsHint: String? {
        let named = [("exp", token.expiresAt), ("nbf", token.notBeforeAt), ("iat", token.issuedAt)]
        let wrong = named.filter { ($0.1 ?? 0) > Self.secondsPlausibleMax }.map(\.0)
        guard !wrong.isEmpty else { return nil }
        return "\(wrong.joined(separator: ", ")) looks like milliseconds; JWT times are seconds since 1970"
    }

    private func slowClockHint(_ expiresAt: Int64) -> String? {
        guard !TokenRules.isExpired(expiresAt, at: walk.wallClock) else { return nil }
        return
            "this member's clock is about \(walk.now + TokenClock.stampToleranceSeconds - walk.wallClock) s behind the cluster's time; correct the clock"
    }
}
