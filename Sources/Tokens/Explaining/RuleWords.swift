internal import HashTreeCollections
internal import JOSE
internal import TrustStore

/// The words for what `TokenRules` finds, with what was compared with what.
struct RuleWords: CheckListener {
    let token: VerifiedToken
    var walk: ExplainerWalk

    private var view: TokenView { walk.view }

    mutating func hear(_ check: Explanation.Check, _ fault: TokenFault?) -> Bool {
        switch check {
        case .issuer: tellOrigin(fault)
        case .times: tellTimes(fault)
        case .revocation: tellRevocation(fault)
        case .binding: tellBinding(fault)
        case .audience: tellAudience(fault)
        case .scope: tellScope(fault)
        case .size, .form, .header, .algorithm, .key, .signature, .claims, .freshness: break
        }
        return true
    }

    /// What follows from the fault, which is told so: "DETAIL; WHAT" and what to do.
    private mutating func fail(_ check: Explanation.Check, _ fault: TokenFault, _ detail: String, hint: String? = nil) {
        walk.fail(check, fault.reason, detail, hint: hint)
    }

    mutating func tellClaims(_ fault: TokenFault?) {
        switch (fault, token.method) {
        case (.missing(let names)?, .imported):
            walk.fail(
                .claims, .missingClaim, "without \(names.joined(separator: ", "))",
                hint: "tokens of Forest and Lotus nodes carry Allow")
        case (.missing(let names)?, .issuer):
            walk.fail(
                .claims, .missingClaim, "without \(names.joined(separator: " and "))",
                hint: "tokens of other issuers must say whose they are, and until when")
        case (.missing(let names)?, _):
            walk.fail(
                .claims, .missingClaim, "without \(names.joined(separator: ", "))",
                hint: "tokens of the cluster carry sub, jti and exp")
        case (.scopesDiffer?, _):
            walk.fail(
                .claims, .malformed, "scope and Allow name different scopes",
                hint: "write the same scopes in both, or only one of them")
        case (.logoutToken?, _):
            walk.fail(
                .claims, .malformed, "events: this is a provider's word that somebody has signed out, and not a token",
                hint: "it belongs to /oidc/backchannel-logout")
        case (.subjectNotRevocable?, _):
            walk.fail(
                .claims, .malformed,
                "sub is longer than \(StateLimits.textBytesMax) bytes or has control characters, so that it could not be revoked"
            )
        case (.outlivesSession?, _):
            let days = Revoke.sessionSecondsMax / 86_400
            walk.fail(
                .claims, .malformed,
                "it has a sid and lives for more than \(days) days after its iat, longer than the end of a session is remembered"
            )
        case (.idNotRevocable?, _):
            walk.fail(
                .claims, .malformed,
                "jti is not 1 to \(StateLimits.tokenIDBytesMax) visible ASCII characters, so the token could not be revoked"
            )
        case (.unreadableLine(let line)?, _): walk.fail(.claims, .malformed, "\(line) is not a short list of ids")
        case (.unreadableParentTime?, _): walk.fail(.claims, .malformed, "parent_iat is not a time in seconds")
        case (let fault?, _):
            walk.fail(.claims, fault.reason, "\(AuthorityClient.claim) does not hold the certificate of the client")
        case (nil, .cluster):
            walk.pass(.claims, "sub \(ExplainerWalk.shown(token.subject)), jti \(ExplainerWalk.shown(token.tokenID))")
        case (nil, .issuer):
            walk.pass(
                .claims,
                "sub \(ExplainerWalk.shown(token.claims["sub"]?.stringValue)), here called \(QuotedText.quoted(token.subject))"
            )
        case (nil, .certificate):
            walk.pass(.claims, "sub \(ExplainerWalk.shown(token.subject)), whose certificate signed the token")
        case (nil, .imported):
            walk.pass(
                .claims,
                "Allow \(ExplainerWalk.list(token.claims["Allow"]?.arrayValue?.compactMap(\.stringValue))); its id is the hash of the token, \(token.tokenID)"
            )
        }
    }

    private mutating func tellOrigin(_ fault: TokenFault?) {
        // That of a certificate's token is told before its key.
        if let foreign = token.foreign {
            return walk.pass(
                .issuer, "iss \(ExplainerWalk.shown(token.issuer)) is the trusted issuer \(foreign.issuer)")
        }
        guard token.method == .cluster else {
            if token.method == .imported { walk.skip(.issuer, "a token of a node is known by its key alone") }
            return
        }
        let ours = view.state.cluster?.issuer
        let detail = "iss \(ExplainerWalk.shown(token.issuer)), this cluster is \(ExplainerWalk.shown(ours))"
        let again = "begin from another token"
        switch fault {
        case nil: walk.pass(.issuer, detail)
        case .clientRefused(let client, let reason)?:
            let (what, hint) = Self.words(ofClientRefusal: reason)
            walk.fail(.issuer, reason, "\(detail); the client that got it, \(client), \(what)", hint: hint)
        case .parentKeyGone(let key)? where IssuerKeyName(key) != nil:
            let name = IssuerKeyName(key)?.issuer ?? ""
            walk.fail(
                .issuer, .keyRetired,
                "\(detail); it was made from a token of the issuer \(name), which is trusted no more, has withdrawn that key, or gives less since",
                hint: "begin from another token, or sign in again")
        case .parentKeyGone(let key)?:
            walk.fail(
                .issuer, .keyRetired,
                "\(detail); it was made from a token of the key \(QuotedText.quoted(key)), which is gone or retired",
                hint: again)
        case .parentClientGone(let client)?:
            walk.fail(
                .issuer, .unknownCertificate,
                "\(detail); it was made from a token of the client \(QuotedText.quoted(client)), which is trusted no more",
                hint: again)
        case .parentSignerRefused(let key, let reason)?:
            walk.fail(
                .issuer, reason,
                "\(detail); it was made from a token signed with the key of certificate \(key), which is not valid now",
                hint: again)
        case let fault?:
            let differsInSlash = token.issuer.map { $0 + "/" } == ours || ours.map { $0 + "/" } == token.issuer
            fail(.issuer, fault, detail, hint: differsInSlash ? "the two differ only in a slash at the end" : nil)
        }
    }

    private static func words(ofClientRefusal reason: RejectionReason) -> (what: String, hint: String) {
        switch reason {
        case .unknownClient:
            ("is a client no more", "make another client (credence client create), and get another token")
        case .insufficientScope: ("may not have all of its scopes any more", "get another token")
        case .unknownCertificate: ("is trusted no more", "trust its certificate again, and get another token")
        default: ("has a certificate that is refused", "get another token with another certificate")
        }
    }

    // MARK: - Revocations

    private mutating func tellRevocation(_ fault: TokenFault?) {
        let name =
            switch token.method {
            case .cluster: "jti"
            case .certificate, .issuer: "hash of what is signed"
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
                "\(name) \(QuotedText.quoted(token.tokenID)) is not among \(view.state.revokedTokens.count) revoked tokens, nor is its subject, key or certificate revoked"
            )
        case .refusedByList(let fingerprint, let reason)?:
            let isRevoked = reason == .certificateRevoked
            walk.fail(
                .revocation, reason,
                isRevoked
                    ? "a CRL of its issuer names the certificate \(fingerprint)"
                    : "the CRL of the issuer of the certificate \(fingerprint) is past its nextUpdate",
                hint: isRevoked ? "use another certificate" : "import a newer CRL with `credence authority import-crl`")
        case .tokenRevoked?:
            let ids = [token.tokenID] + token.lineage.tokenIDs
            guard let record = ids.lazy.compactMap({ [view] in view.state.revokedTokens[$0] }).first else { return }
            let what = record.tokenID == token.tokenID ? "the token was" : "the token that this one was made from was"
            failRevoked(.tokenRevoked, what, record.id, record.createdAt, record.createdBy, record.reason)
        case .certificateRevoked?:
            failBroadly(
                .certificateRevoked,
                token.allCertificates.lazy.compactMap { [view] in view.revocation(ofCertificate: $0) }.first)
        case .issuerRevoked?: failBroadly(.tokenRevoked, token.issuerRevocationName.flatMap { revocations[$0] })
        case .sessionEnded?: failBroadly(.tokenRevoked, token.sessionRevocationName.flatMap { revocations[$0] })
        case .subjectRevoked?: failBroadly(.subjectRevoked, revocations[token.subjectRevocationName])
        case .some: failBroadly(.tokenRevoked, revocations[RevocationTarget.nameOfEverything])
        }
    }

    private mutating func failBroadly(_ reason: RejectionReason, _ record: BroadRevocationRecord?) {
        guard let record else { return }
        var what = record.target.kind == .everything ? "every token was" : "its \(record.target.kind.rawValue) was"
        if let before = record.target.before {
            var issued =
                token.issuedAt.map { "this one was issued at \(ExplainerWalk.instant($0))" }
                ?? "this one does not say when it was issued"
            if let first = token.lineage.issuedAt {
                issued +=
                    first > 0
                    ? ", what it was made from at \(ExplainerWalk.instant(first))"
                    : ", and what it was made from does not say"
            }
            what = "\(issued), and what was issued up to \(ExplainerWalk.instant(before)) is revoked: \(what)"
        }
        failRevoked(reason, what, record.id, record.createdAt, record.createdBy, record.reason)
    }

    private mutating func failRevoked(
        _ reason: RejectionReason, _ what: String, _ id: String, _ createdAt: Int64, _ createdBy: String, _ why: String?
    ) {
        let because = why.map { ", reason \(QuotedText.quoted($0))" } ?? ""
        let hint =
            reason == .certificateRevoked
            ? "use another certificate, or withdraw revocation \(id) if it was a mistake"
            : "ask for a new token" + (reason == .tokenRevoked ? ": a revoked one stays revoked" : "")
        walk.fail(
            .revocation, reason,
            "\(what) revoked by entry \(id) at \(ExplainerWalk.instant(createdAt)) by \(QuotedText.quoted(createdBy))\(because)",
            hint: hint)
    }

    // MARK: - What the one who asks needs

    private mutating func tellBinding(_ fault: TokenFault?) {
        switch token.binding {
        case .none: walk.pass(.binding, "not bound to a certificate")
        case .certificate(let thumbprint):
            guard let fault else { return walk.pass(.binding, "bound to the client certificate presented") }
            let presented = walk.expectation.clientCertificateThumbprint
            fail(
                .binding, fault, "bound to certificate \(thumbprint), presented: \(presented ?? "none")",
                hint: presented == nil ? "present the token over TLS with that client certificate" : nil)
        case .unsatisfiable:
            walk.fail(.binding, .certificateBindingMismatch, "cnf asks for a proof of possession that is not supported")
        }
    }

    private mutating func tellAudience(_ fault: TokenFault?) {
        let names = ExplainerWalk.list(token.audiences)
        if let foreign = token.foreign, !foreign.isMeant {
            let wanted = ExplainerWalk.list(view.state.issuers[foreign.issuer]?.audiences)
            return walk.fail(
                .audience, .audienceMismatch,
                "tokens of the issuer \(foreign.issuer) must name \(wanted), this one names \(names)",
                hint: "ask the issuer for a token with that audience")
        }
        switch walk.expectation.audience {
        case .unasked: walk.skip(.audience, "no audience asked for; the token names \(names)")
        case .named(let wanted), .namedIfAny(let wanted):
            let detail = "asked for \(QuotedText.quoted(wanted)), the token names \(names)"
            if let fault { fail(.audience, fault, detail) } else { walk.pass(.audience, detail) }
        }
    }

    private mutating func tellScope(_ fault: TokenFault?) {
        if let foreign = token.foreign, foreign.grant == nil { return tellNoRule(foreign) }
        let names = ExplainerWalk.list(token.scopes.names)
        if case .makerRestricted(let maker)? = fault {
            return walk.fail(
                .scope, .insufficientScope,
                "the token has \(names), and was made with the certificate \(maker), which is restricted and permits nothing",
                hint: "begin from another token")
        }
        guard let asked = walk.expectation.scope else {
            return walk.skip(.scope, "no scope asked for; the token has \(names)")
        }
        let detail = "asked for \(QuotedText.quoted(asked)), the token has \(names)"
        guard let fault else { return walk.pass(.scope, detail) }
        let isCustom = !ScopeSet.ladder.contains(asked)
        fail(
            .scope, fault, detail,
            hint: isCustom && token.scopes.permits("admin")
                ? "a custom scope must be named in the token: admin does not include it" : nil)
    }
}

// MARK: - Rules of trusted issuers

extension RuleWords {
    private static let claimsShownMax = 32
    /// No rule is about these.
    private static let claimsOfEveryToken: Set<String> = ["iss", "aud", "exp", "iat", "nbf", "jti"]

    /// Whoever writes a rule wants to see what there is.
    private mutating func tellNoRule(_ foreign: ForeignOrigin) {
        let rules = view.state.issuers[foreign.issuer]?.rules ?? []
        let claims = ClaimPath.all(in: token.claims).filter { !Self.claimsOfEveryToken.contains($0.path.description) }
        let shown = claims.prefix(Self.claimsShownMax).map {
            QuotedText.quoted("\($0.path)=\(ExplainerWalk.brief($0.values))")
        }
        let more = claims.count > shown.count ? " and \(claims.count - shown.count) more" : ""
        walk.fail(
            .scope, .noRuleMet,
            "the issuer \(foreign.issuer) has \(rules.isEmpty ? "no rules" : "no rule that fits"); the token has \(shown.joined(separator: ", "))\(more)",
            hint:
                "`credence issuer rule add \(foreign.issuer) --match CLAIM=VALUE --scope SCOPE` gives such tokens something"
        )
    }
}

// MARK: - Times

extension RuleWords {
    /// In seconds this is the year 5138: whoever writes more meant milliseconds.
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
            detail += ", no exp: good until it is revoked or its key is removed"
        }
        let units = millisecondsHint
        switch fault {
        case nil: walk.pass(.times, detail, hint: units)
        case .expired?:
            let expiresAt = token.expiresAt ?? 0
            walk.fail(
                .times, .expired, "\(detail): expired \(now - expiresAt) s ago", hint: units ?? slowClockHint(expiresAt)
            )
        case let fault?:
            let ahead = (token.notBeforeAt ?? 0) - now
            fail(
                .times, fault, "\(detail): valid in \(ahead - leeway) s",
                hint: units
                    ?? "unless the token is meant for later, the clock that made it is \(ahead) s ahead of this member's"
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
            "this member's clock is behind the cluster's by about \(walk.now + TokenClock.stampToleranceSeconds - walk.wallClock) s: set it"
    }
}
