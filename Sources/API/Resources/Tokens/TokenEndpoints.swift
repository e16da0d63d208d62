import Bodies
import Cluster
import HTTPTypes
import HashTreeCollections
import JOSE
import Notation
import Tokens
import TrustStore

enum TokenEndpoints {
    static let all: [Endpoint] = [
        .post("/1.0/tokens", creation, reading: NewTokenFields.self) {
            (exchange, request) async throws in
            if exchange.caller.isConsole, request.name == nil { throw Problem.field("name", "is required for tokens created in the console, so that they appear in the token list") }
            let token = try await TokenIssuance(exchange: exchange).issue(request)
            return Answer.created(token.json, location: "/1.0/tokens/\(token.id)")
        },
        .getWaiting("/1.0/tokens", listing) { (exchange) async throws in try await TokenListing(exchange).respond() },
        .get("/1.0/tokens/{id}", EndpointDocument(id: "getToken", tag: .tokens, access: .read, role: .tokens, result: TokenFields.schema, summary: "Get a stored token's record")) {
            (exchange) throws(Problem) in
            let token = try named(exchange, among: visibleRoles(exchange))
            return Answer.sync(describe(token, in: exchange.view.tokens, at: exchange.member.time.roughSeconds).json).with(.eTag, token.entityTag)
        },
        .delete("/1.0/tokens/{id}", EndpointDocument(
            id: "deleteToken", tag: .tokens, access: .admin, role: .revoke, result: .empty,
            summary: "Revoke a named token and delete its record", statuses: [200, 412], effect: .added(defaultWait: .everywhere))) {
            (exchange) async throws(Problem) in
            if try isRetryOfDeletion(exchange) { return .sync(.object([:])) }
            let token = try named(exchange)
            let removal = RemoveNamedToken(id: token.id, reason: nil)
            let acting = try await RoleAccess(exchange: exchange).acting(.revoke, making: [removal])
            _ = try await acting.propose(try exchange.conditional(removal, on: token))
            return .sync(.object([:]))
        },
        .postPlain("/1.0/tokens/verify", verification, reading: TokenCheckFields.self, verify),
        .postPlain("/1.0/tokens/explain", explanation, reading: TokenExplanationRequestFields.self) {
            (exchange, request) throws(Problem) in
            var explanation = try RoleTokenAccess(exchange: exchange).explanation(for: request).json.objectValue ?? [:]
            // What the token's times were compared with.
            explanation[Body<TokenExplanationFields>.name(of: \.now)] = .string(RFC3339.text(exchange.member.time.roughSeconds))
            return .sync(.object(explanation))
        },
    ]

    static func visibleRoles(_ exchange: Exchange) -> VisibleRoles { RoleAccess(exchange: exchange).visibleRoles(.tokens, unless: .read) }

    /// A caller that lost the response to a deletion must still be able to learn whether it is in effect everywhere.
    private static func isRetryOfDeletion(_ exchange: Exchange) throws(Problem) -> Bool {
        let id: String = exchange.parameter("id")
        guard try exchange.requestID != nil, exchange.state.namedTokens[id] == nil, exchange.state.revokedTokens.contains(id) else { return false }
        return RoleAccess(exchange: exchange).visibleRoles(.revoke, unless: .admin).includes(exchange.state.roleID(ofRevokedToken: id))
    }

    private static func named(_ exchange: Exchange, among visible: VisibleRoles? = nil) throws(Problem) -> NamedTokenRecord {
        guard let token = exchange.state.namedTokens[exchange.parameter("id")], visible?.includes(token.roleID) ?? true else {
            throw .notFound("no such named token; tokens without a name are not stored, so revoke them by token_id")
        }
        return token
    }

    // MARK: What they look like

    static func describe(_ token: NamedTokenRecord, in view: TokenView, at now: Int64) -> Body<TokenFields> {
        Body<TokenFields> {
            $0.id = token.id
            $0.name = token.name
            $0.subject = token.subject
            $0.scopes = token.scopes
            $0.keyID = token.keyID
            $0.createdAt = token.createdAt
            $0.createdBy = token.createdBy
            $0.createdByName = view.state.name(ofActor: token.createdBy)
            $0.expiresAt = token.expiresAt
            $0.role = token.roleID.flatMap { view.state.roles[$0]?.name }
            let standing = view.standing(of: token, at: now)
            let status = TokenStatus(standing)
            $0.revoked = status == .revoked
            $0.use = Body(view.useTracking?.lastUse(of: token))
            $0.audience = token.audiences
            if let key: StoredAPIKey = token.apiKey { $0.key = APIKeyEndpoints.describe(key, of: token, at: now) }
            $0.status = status.rawValue
            $0.blockedBy = standing.obstacle?.rawValue
        }
    }

    private static let resolveParameter = EndpointDocument.Parameter(
        name: "resolve", summary: "Set to true with name_or_id to prefer an ID to a name, tokens of the caller's roles to others, and valid tokens to revoked or expired ones. An API key of another subject is left out only if it is permanently revoked.")

    private static let issuingParameter = EndpointDocument.Parameter(
        name: "issuing_for",
        summary: "Return only tokens of the role through which the caller would issue a token for this subject. For an administrator, these are the tokens that were issued without a role.")

    private static let listing = EndpointDocument(
        id: "listTokens", tag: .tokens, access: .read, role: .tokens, result: .array(TokenFields.schema),
        summary: "List stored tokens, oldest first: API keys, named tokens and all tokens with the admin scope",
        query: EndpointDocument.Parameter.page + [.init(name: "name_or_id", summary: "Return only the tokens that have exactly this name or ID.")]
            + [resolveParameter, issuingParameter, .order] + CredentialFilter.Parameter.ofTokens.map(\.document),
        statuses: [200, 400, 409])

    private static let creation = EndpointDocument(
        id: "createToken", tag: .tokens, access: .admin, role: .tokens, result: IssuedTokenFields.schema,
        summary: "Issue a JWT or an API key. A record is stored for a key, and for a JWT that has a name or the admin scope",
        statuses: [201], effect: .inHandler)

    private static let verification = EndpointDocument(
        id: "verifyToken", tag: .tokens, access: .open, availability: [.inPlaintext, .whileJoining], result: TokenVerificationFields.schema,
        summary: "Verify a token. Unauthenticated callers are rate-limited, and any reason that cannot be derived from the token itself "
            + "is reported to them as invalid_token",
        query: [
            EndpointDocument.Parameter(
                name: "inspect", schema: .boolean,
                summary: "Set to true to report the token's audience and projects, even if the body requires none. Do not use it to admit a caller.")
        ],
        statuses: [200, 429])

    private static let explanation = EndpointDocument(
        id: "explainToken", tag: .tokens, access: .scopeOrUnixSocket(.read), role: RoleTokenAccess.explaining, availability: .onVerifierSocket, result: TokenExplanationFields.schema,
        summary: "Explain why a token is accepted or rejected: each check in order, and the likely cause")
}

extension MintRequest {
    init(_ body: Body<NewTokenFields>) {
        self.init(subject: body.subject, scopes: body.scopes)
        audiences = body.audience
        lifetimeSeconds = body.expiresIn
        notBeforeAt = body.notBefore
        algorithm = body.algorithm.flatMap(JWSAlgorithm.init)
        type = body.type.flatMap(TokenType.init) ?? .jwt
        claims = body.claims ?? [:]
        name = body.name
        certificateFingerprint = body.certificateFingerprint
    }
}

/// Issues a token for a caller of the tokens API.
private struct TokenIssuance {
    let exchange: Exchange

    func issue(_ requested: Body<NewTokenFields>) async throws -> Body<IssuedTokenFields> {
        var body: Body<NewTokenFields> = requested
        body.audience = exchange.state.resolved(audiences: requested.audience)
        let (request, isAPIKey): (MintRequest, Bool) = (MintRequest(body), body.apiKey == true)
        if !isAPIKey, body.prefix != nil || body.metadata != nil {
            throw Problem.field(body.prefix == nil ? "metadata" : "prefix", "applies only to an API key; set api_key")
        }
        if !isAPIKey, body.expiresAt != nil { throw body.problem(\.expiresAt, "applies only to an API key; use expires_in for a JWT") }
        if request.audiences.contains(Audiences.any) { throw body.problem(\.audience, "must name a service; \(Audiences.any) is only for checks and lists of patterns") }
        if !isAPIKey, request.audiences.isEmpty, Audiences.areRequired(forScopes: request.scopes) {
            throw body.problem(\.audience, Audiences.requirement)
        }
        var checked: MintRequest = request
        if let expiresAt: Int64 = body.expiresAt { checked.lifetimeSeconds = expiresAt - exchange.member.time.roughSeconds }
        let exchange = try await RoleAccess(exchange: exchange).acting(.tokens) { (role, state) throws(CommandRefusal) in
            try checked.check(against: role)
            if request.name != nil || isAPIKey { try RoleQuota.checkRoomForToken(of: role.id, in: state, at: self.exchange.member.time.roughSeconds) }
        }
        if isAPIKey { return try await APIKeyEndpoints.create(body, exchange) }
        await RoleAccess(exchange: exchange).learnRoles(namedIn: request.scopes)
        let requestID = try exchange.requestID
        var mint: MintRequest = request
        mint.people = exchange.caller.presentedToken.map { exchange.member.view.tokens.people(behind: request, createdWith: $0) } ?? []
        let token: MintedToken = try await exchange.member.mint(mint, by: exchange.actor, requestID: requestID)
        // The log remembers that this key was used, and not the token's text. Another token must not
        // leave here: it would be in nobody's list.
        if request.name != nil, exchange.member.view.tokens.state.namedTokens[token.id] == nil {
            throw Problem.conflict(
                "an earlier attempt of this request issued the token, which cannot be shown again; revoke it by its name, and create a new one"
            ).with(.requestReused)
        }
        var result = Body<IssuedTokenFields> { ($0.token, $0.id, $0.keyID, $0.expiresAt) = (token.token, token.id, token.keyID, token.expiresAt) }
        // A member needs no entry to accept a JWT, so there is no report unless the caller wants one.
        if body.wait != nil || exchange.query.wait != nil { result.rotation.effect = await exchange.effect(wait: body.wait, default: .committed) }
        return result
    }
}
