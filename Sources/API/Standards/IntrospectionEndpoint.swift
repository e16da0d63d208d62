import Bodies
import Cluster
import EventLoop
import HTTPTypes
import JOSE
import Tokens
import TrustStore

/// Token introspection (RFC 7662).
struct IntrospectionEndpoint {
    static let endpoint: Endpoint = .postForm(OAuthEndpoints.introspectionPath, document) {
        (exchange, form) throws(Problem) in
        try IntrospectionEndpoint(exchange: exchange).answer(form)
    }

    private static let document = EndpointDocument(
        id: "introspectToken", tag: .oauth, access: .read, role: .introspect, availability: .onVerifier,
        result: IntrospectionFields.schema,
        summary: "Introspect a token: whether it is active, and its claims (RFC 7662)",
        query: [
            EndpointDocument.Parameter(
                name: "exp", schema: .values(["bounded"]),
                summary:
                    "With bounded, exp and expires_in are lowered to the time until which the response may be cached."
            )
        ],
        body: IntrospectionRequestFields.requestProperties, bodyType: .form, statuses: [200, 401, 503])

    private static let inactive: Answer = .json(Body<IntrospectionFields> { $0.active = false }.json)

    let exchange: Exchange

    private func answer(_ form: FormBody) throws(Problem) -> Answer {
        let text: String = try form.required(\OAuthRevocationRequestFields.token)
        let claims: RequestedClaims? = try RequestedClaims(try form.value(\IntrospectionRequestFields.claims))
        let isBounded: Bool = try asksForBound()
        // RFC 7662 has no requirements, and earlier members ignore unknown parameters here.
        guard !exchange.query.isGiven("project"), form.values("project").isEmpty else {
            throw .badRequest(
                "introspection cannot require a project; check projects in the response, or use /auth/verify")
        }
        // Only the caller has seen the client's certificate, so it must compare that with `cnf` (RFC 8705 §3.2).
        var expectation = Expectation()
        expectation.isBindingAsked = false
        let verdict: Verdict = exchange.member.verify(
            Array(text.utf8).span, in: exchange.view, expecting: expectation, cache: exchange.workspace.value.signatures
        )
        switch verdict {
        case .accepted(let token):
            guard isVisible(token), !lacksProject(token) else { return Self.inactive }
            let validity: Validity = exchange.validity(of: token)
            var body: Body<IntrospectionFields> = describe(token, claims: claims)
            // RFC 7662 §4 forbids caching a response beyond its `exp`.
            let end: Int64? = isBounded ? validity.endsAt : token.expiresAt
            body.exp = end
            // `validity.start` is in milliseconds. Rounding it up keeps `expires_in` from being too long.
            let startRoundedUp = (validity.start + 999) / 1_000
            body.expiresIn = end.map { max(0, $0 - startRoundedUp) }
            return exchange.markingAge(.json(body.json)).valid(for: validity)
        // `active: false` would make the caller discard a valid token.
        case .rejected(let reason, _) where reason.isOfMember: throw Problem(ofMember: reason)
        case .rejected: return Self.inactive
        }
    }

    /// Any other value is an error, because a misspelling would let the caller cache the response for hours.
    private func asksForBound() throws(Problem) -> Bool {
        guard exchange.query.isGiven("exp") else { return false }
        guard try exchange.query.value("exp") == "bounded" else {
            throw .badRequest("query parameter exp must be bounded")
        }
        return true
    }

    /// No service may accept such a token, and a response without projects would look unrestricted.
    private func lacksProject(_ token: VerifiedToken) -> Bool {
        exchange.view.tokens.isOnlyForProjects(token, at: exchange.member.time.roughSeconds)
            && CallerDetails.projects(of: token, exchange) == nil
    }

    /// A role that lists audiences can introspect only the tokens that have one of them (RFC 7662 §2.2).
    private func isVisible(_ token: VerifiedToken) -> Bool {
        let audiences: [String] = exchange.view.tokens.trustedAudiences(of: token)
        // The read scope of a client that is only for services does not reach the tokens of other services.
        if case .client(let client) = exchange.caller, exchange.caller.holds(.read), !exchange.caller.holds(.admin),
            exchange.state.supports(.namedAccess),
            let limit = AudienceLimit(listed: client.audiences, in: exchange.state)
        {
            let view: TokenView = exchange.view.tokens
            return limit.allows([], in: view) || audiences.contains { limit.allows([$0], in: view) }
        }
        // No roles limit a caller with the read scope.
        guard let roles: [RoleRecord] = RoleAccess(exchange: exchange).limitingRoles(.introspect) else { return true }
        return roles.contains { role in
            let patterns: [String] = role.limits.audiences
            let allowsAny: Bool = patterns.contains(Audiences.any) && exchange.state.supports(.namedAccess)
            return patterns.isEmpty || allowsAny || audiences.contains { RolePattern.matches($0, anyOf: patterns) }
        }
    }

    private func describe(_ token: VerifiedToken, claims: RequestedClaims?) -> Body<IntrospectionFields> {
        var body = Body<IntrospectionFields>()
        body.active = true
        body.tokenType = "Bearer"
        body.scope = token.scopes.text
        body.sub = token.subject
        body.username = token.subject
        body.jti = token.tokenID
        body.clientID = token.client == nil ? nil : token.claims["client_id"]?.stringValue
        body.iss = token.issuer
        body.iat = token.issuedAt
        body.nbf = token.notBeforeAt
        let trusted: [String] = exchange.view.tokens.trustedAudiences(of: token)
        body.aud = trusted.count == token.audiences?.count ?? 0 ? token.claims["aud"] : .strings(trusted)
        body.projects = CallerDetails.projects(of: token, exchange)
        body.claims = claims?.values(in: token).objectValue
        body.cnf = token.claims["cnf"]
        return body
    }
}
