internal import HashTreeCollections
internal import JOSE
internal import Notation
internal import TrustStore

/// The `binding`, `audience`, `scope` and `project` steps: whether the token meets the caller's requirements.
extension RuleWords {
    mutating func tellBinding(_ fault: TokenFault?) {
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

    mutating func tellAudience(_ fault: TokenFault?) {
        let names = ExplainerWalk.list(token.audiences)
        // A token of an external issuer must have one of the audiences that are configured for that issuer.
        if let foreign = token.foreign, !view.hasAudienceOfItsIssuer(token) {
            let wanted = ExplainerWalk.list(view.state.issuers[foreign.issuer]?.audiences)
            let hasNoAudience: Bool = token.audiences?.isEmpty ?? true
            return walk.fail(
                .audience, .audienceMismatch,
                "tokens of the issuer \(foreign.issuer) must have the audience \(wanted), but this token has \(names)",
                hint: hasNoAudience
                    ? "request a token with that audience from the issuer; if it uses another claim than aud, set --audience-claim"
                    : "request a token with that audience from the issuer")
        }
        switch walk.expectation.audience {
        case .unasked:
            walk.skip(.audience, "no audience is required; the token has \(names)", hint: hintWithoutAudience)
        case .any:
            walk.pass(.audience, "any audience is accepted; the token has \(names)")
        case .named(let wanted) where fault != nil && view.has(audience: wanted, among: token.audiences ?? []):
            tellAudience(
                fault, "the token has the audience \(QuotedText.quoted(wanted)), but its signer is not trusted for it")
        case .named(let wanted):
            tellAudience(fault, "required audience \(QuotedText.quoted(wanted)); the token has \(names)")
        case .unnamed, .api:
            tellAudience(fault, "the token must not be for another service; it has \(names)")
        }
    }

    private mutating func tellAudience(_ fault: TokenFault?, _ detail: String) {
        if let fault { fail(.audience, fault, detail) } else { walk.pass(.audience, detail) }
    }

    /// The explanation requires no audience, but the caller that rejected the token may have.
    private var hintWithoutAudience: String? {
        var hints: [String] = []
        if !view.isMeant(token, for: .unnamed) {
            hints.append(
                "a service accepts this token only if its check names one of these audiences, or \(Audiences.any)")
        }
        if walk.expectation.project == nil, view.isOnlyForProjects(token, at: walk.now) {
            hints.append(Self.projectRequirement)
        }
        // A caller that requires something asks about a service.
        let isAboutService: Bool = walk.expectation.scope != nil || walk.expectation.project != nil
        if !isAboutService, let cause: String = view.apiRejection(of: token) {
            hints.append("only for calls to Credence itself: its own API rejects this token, because \(cause)")
        }
        return hints.isEmpty ? nil : hints.joined(separator: "; ")
    }

    private static let projectRequirement: String =
        "a service accepts the token of a restricted certificate only if its check requires one of the certificate's projects"

    mutating func tellScope(_ fault: TokenFault?) {
        // A token of an external issuer has no grant if none of the issuer's rules matches it.
        if let foreign = token.foreign, foreign.grant == nil { return tellNoRule(foreign) }
        let names = ExplainerWalk.list(token.scopes.names)
        if case .makerRestricted(let maker)? = fault {
            return walk.fail(
                .scope, .insufficientScope,
                "the token has \(names), but was created with the certificate \(maker), which is restricted and grants no scopes",
                hint: "request a new token with a different credential")
        }
        guard let required = walk.expectation.scope else {
            return walk.skip(.scope, "no scope is required; the token has \(names)")
        }
        let detail = "required scope \(QuotedText.quoted(required)); the token has \(names)"
        guard let fault else { return walk.pass(.scope, detail) }
        fail(.scope, fault, detail, hint: hint(forMissingScope: required))
    }

    private func hint(forMissingScope required: String) -> String? {
        // The ladder consists of the standard scopes: read, write, sign and admin.
        guard !ScopeSet.ladder.contains(required) else { return nil }
        if token.method == .certificate {
            return "a JWT that a certificate signed has no custom scopes, whatever it claims; require a project instead"
        }
        guard token.scopes.permits("admin") else { return nil }
        return "the admin scope does not include custom scopes; the token must list them explicitly"
    }

    mutating func tellProject(_ fault: TokenFault?) {
        if let fault, walk.expectation.project == nil {
            return fail(.project, fault, "no project is required", hint: Self.projectRequirement)
        }
        let required: String = "required project \(ExplainerWalk.shown(walk.expectation.project))"
        let detail: String =
            switch view.projectAccess(of: token, at: walk.now) {
            case .all: "\(required); the token comes from an unrestricted certificate"
            case .only(let names): "\(required); the token has \(ExplainerWalk.list(names))"
            }
        guard let fault else { return walk.pass(.project, detail) }
        let hint: String =
            token.method == .certificate
            ? "to change the certificate's projects, run `credence trust edit \(token.subject.prefix(12)) --project PROJECTS`"
            : "a token gets its projects from its client's certificate or from an issuer's rule; for other tokens, require a scope"
        fail(.project, fault, detail, hint: hint)
    }

    // MARK: - Rules of trusted issuers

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
        let problem: String = rules.isEmpty ? "no rules" : "no matching rule"
        let hint: String
        if let issuer = view.state.issuers[foreign.issuer], let shared = SharedIssuer.named(issuer.issuer),
            let open = rules.first(where: { $0.matches(token.claims) && issuer.lacksOwner($0) })
        {
            hint =
                "the rule \(open.name) grants nothing, because anyone can meet its conditions; add it again with a condition such as \(shared.example)"
        } else if let outdated = rules.first(where: { $0.asNew.matches(token.claims) }) {
            hint =
                "the rule \(outdated.name) is from an earlier version, and would match if you removed it and added it again"
        } else {
            hint =
                "to grant scopes to such tokens, run `credence issuer rule add \(ShellWord.quoted(foreign.issuer)) --match CLAIM=VALUE --scope SCOPE`"
        }
        walk.fail(
            .scope, .noRuleMet,
            "the issuer \(foreign.issuer) has \(problem); the token has \(shown.joined(separator: ", "))\(more)",
            hint: hint)
    }
}
