import Cluster
import HashTreeCollections
import JOSE
import Notation
import Tokens
import TrustStore

enum TokenEndpoints {
    static let all: [Endpoint] = [
        .postJSON("/1.0/tokens", creation, parsing: MintRequest.init) {
            (exchange, request) async throws(Problem) in
            if exchange.caller.isConsole, request.name == nil { throw .field("name", "is required for tokens created in the console, so that they appear in the token list") }
            let token = try await TokenIssuance(exchange: exchange).mint(request)
            return .created(minted(token), location: "/1.0/tokens/\(token.id)")
        },
        .getWaiting("/1.0/tokens", listing) { (exchange) async throws(Problem) in
            let page = try Page(exchange.query)
            let view = exchange.view.tokens, now = exchange.member.time.roughSeconds
            let visible = visibleRoles(exchange)
            let previous = try page.previous { view.state.namedTokens[$0] }
            let wanted = try exchange.query.value("name_or_id")
            let newestFirst = try Page.isNewestFirst(exchange.query)
            if newestFirst, wanted != nil { throw .badRequest("query parameter name_or_id cannot be combined with order=newest") }
            let resolves = exchange.query.isGiven("resolve", as: "true")
            let filter = try CredentialFilter(exchange.query, supporting: CredentialFilter.Parameter.ofTokens, state: view.state, now: now)
            return try await exchange.list {
                let tokens = wanted.map { view.state.tokens(withNameOrID: $0, after: previous) } ?? view.state.tokensByCreation(after: previous, newestFirst: newestFirst)
                let resolved = (resolves ? wanted : nil).map { text in
                    AnySequence(Resolver.storedTokens(text, in: view, at: now) { visible.includes($0.roleID) }.filter { token in
                        previous.map { ($0.createdAt, $0.id) < (token.createdAt, token.id) } ?? true
                    })
                }
                return .array((resolved ?? tokens).lazy.filter { visible.includes($0.roleID) && filter.admits($0) }.prefix(page.limit).map { json($0, in: view, at: now) })
            }
        },
        .get("/1.0/tokens/{id}", EndpointDocument(id: "getToken", tag: .tokens, result: schema, summary: "Get a stored token's record")) {
            (exchange) throws(Problem) in
            .sync(json(try named(exchange, among: visibleRoles(exchange)), in: exchange.view.tokens, at: exchange.member.time.roughSeconds))
        },
        .delete("/1.0/tokens/{id}", EndpointDocument(
            id: "deleteToken", tag: .tokens, result: .empty,
            summary: "Revoke a named token and delete its record")) {
            (exchange) async throws(Problem) in
            let removal = RemoveNamedToken(id: try named(exchange).id, reason: nil)
            _ = try await RoleAccess(exchange: exchange).acting(.revoke, making: [removal]).propose(removal)
            return .sync(.object([:]))
        },
        .postPlain("/1.0/tokens/verify", verification, reading: VerifyRequest.init, verify).servedInClear(),
        .postPlain("/1.0/tokens/explain", explanation, reading: ExplainRequest.init) {
            (exchange, request) throws(Problem) in
            var explanation = exchange.member.explain(request.token, in: exchange.view, expecting: request.expectation).json.objectValue ?? [:]
            // What the token's times were compared with.
            explanation["now"] = .string(RFC3339.text(exchange.member.time.roughSeconds))
            return .sync(.object(explanation))
        },
    ]

    private static func visibleRoles(_ exchange: Exchange) -> VisibleRoles { RoleAccess(exchange: exchange).visibleRoles(.tokens, unless: .read) }

    private static func named(_ exchange: Exchange, among visible: VisibleRoles? = nil) throws(Problem) -> NamedTokenRecord {
        guard let token = exchange.state.namedTokens[exchange.parameter("id")], visible?.includes(token.roleID) ?? true else {
            throw .notFound("no such named token; tokens without a name are not stored, so revoke them by token_id")
        }
        return token
    }

    // MARK: What they look like

    private static let explanationSchema: Schema = .component(
        "TokenExplanation", "The checks that led to accepting or rejecting a token.",
        CertificateExplainEndpoint.explanationSchema.properties + [
            .required("now", .time, "The time that the token's times were compared with."),
        ])

    private static let issuedSchema: Schema = .component(
        "IssuedToken", "A newly issued token.",
        [
            .required("token", .string, "The JWT. It is returned only once."),
            .required("id", .string, "The token ID (jti)."),
            .required("key_id", .string), .required("expires_at", .time),
        ])

    private static func minted(_ token: MintedToken) -> JSON {
        .object([
            "token": .string(token.token), "id": .string(token.id), "key_id": .string(token.keyID),
            "expires_at": .string(RFC3339.text(token.expiresAt)),
        ])
    }

    private static let schema: Schema = .component(
        "Token", "The record of a stored token. It does not contain the JWT.",
        [
            .required("id", .string), .required("name", .string), .required("subject", .string), .required("scopes", .strings),
            .required("key_id", .string), .required("created_at", .time), .required("created_by", .string),
            .required("created_by_name", .nullable(.string), "The name of the certificate in created_by, if it is one."),
            .required("expires_at", .time), .required("revoked", .boolean),
            .required("role", .nullable(.string), "The role through which the token was issued, while that role exists."),
            .optional("audience", .nullable(.strings), "Null if a version before 0.4.0 issued the token and did not store its audience."),
        ] + LastUseFields.properties)

    private static func json(_ token: NamedTokenRecord, in view: TokenView, at now: Int64) -> JSON {
        var object: JSONObject = [
            "id": .string(token.id), "name": .string(token.name), "subject": .string(token.subject),
            "scopes": .strings(token.scopes), "key_id": .string(token.keyID),
            "created_at": .string(RFC3339.text(token.createdAt)), "created_by": .string(token.createdBy),
            "created_by_name": view.state.certificates[token.createdBy].map { .string($0.name) } ?? .null,
            "expires_at": .string(RFC3339.text(token.expiresAt)),
            "role": token.roleID.flatMap { view.state.roles[$0] }.map { .string($0.name) } ?? .null,
            "revoked": .bool(token.expiresAt > now && !StatusList.isGood(token, in: view, at: now)),
        ]
        LastUseFields.add(UseTracking(view.state)?.lastUse(of: token), to: &object)
        object["audience"] = token.audiences.map(JSON.strings) ?? .null
        return .object(object)
    }

    private static let resolveParameter = EndpointDocument.Parameter(
        name: "resolve", summary: "Set to true with name_or_id to prefer an ID to a name, and valid tokens to revoked or expired ones.")

    private static let listing = EndpointDocument(
        id: "listTokens", tag: .tokens, result: .array(schema),
        summary: "List stored tokens, oldest first: named tokens and all tokens with the admin scope",
        query: EndpointDocument.Parameter.page + [.init(name: "name_or_id", summary: "Return only the tokens that have exactly this name or ID.")]
            + [resolveParameter, .order] + CredentialFilter.Parameter.ofTokens.map(\.document),
        statuses: [200, 400, 409])

    private static let creation = EndpointDocument(
        id: "createToken", tag: .tokens, result: issuedSchema,
        summary: "Issue a token. A record of it is stored if it has a name or the admin scope",
        body: [
            .required("subject", .string, "Subject (sub) of the token."),
            .required("scopes", .strings, "Scopes of the token: read, write, sign, admin (each includes the preceding ones), or any application scopes."),
            .optional("audience", .strings, "Audience (aud) of the token: one name or several."),
            .optional("expires_in", .integer, "Seconds."),
            .optional("not_before", .integer, "Unix time in seconds before which the token is not valid."),
            .optional("algorithm", .string, "Signing algorithm: \(SigningKeyAlgorithm.namesText). Default: the algorithm of the newest key."),
            .optional("type", .string, "The token's typ header: JWT (default), or at+jwt (RFC 9068) for applications that require it."),
            .optional("claims", .object, "Additional claims."),
            .optional("name", .string, "Name under which the token is listed at /1.0/tokens."),
            .optional("certificate_fingerprint", .string, "Bind the token to the client certificate with this fingerprint (hexadecimal SHA-256 of the DER)."),
        ],
        statuses: [201])

    private static let verification = EndpointDocument(
        id: "verifyToken", tag: .tokens, result: verificationSchema,
        summary: "Verify a token. Unauthenticated callers are rate-limited, and any reason that cannot be derived from the token itself "
            + "is reported to them as invalid_token",
        body: [
            .required("token", .string, "The token to check."),
            .optional("scope", .string, "Required scopes, separated by spaces."),
            .optional("audience", .string, "Required audience (aud)."),
        ],
        statuses: [200, 429])

    private static let explanation = EndpointDocument(
        id: "explainToken", tag: .tokens, result: explanationSchema,
        summary: "Explain why a token is accepted or rejected: each check in order, and the likely cause",
        body: [
            .required("token", .string, "The token to check."), .optional("scope", .string, "Required scopes, separated by spaces."),
            .optional("audience", .string, "Required audience (aud)."),
        ])
}

struct ExplainRequest {
    let token: [UInt8]
    let expectation: Expectation

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        // Longer than any valid token on purpose: explaining what is wrong is what this is for.
        token = Array(try reader.string("token", max: 64 * 1024).utf8)
        expectation = Expectation(scope: try reader.optionalString("scope", min: 1), audience: try reader.optionalString("audience", min: 1))
    }
}

/// Issues a token for a caller of the tokens API.
private struct TokenIssuance {
    let exchange: Exchange

    func mint(_ request: MintRequest) async throws(Problem) -> MintedToken {
        let exchange = try await RoleAccess(exchange: exchange).acting(.tokens) { (role, state) throws(CommandRefusal) in
            try request.check(against: role)
            if request.name != nil { try RoleQuota.checkRoomForToken(in: state, at: self.exchange.member.time.roughSeconds) }
        }
        await RoleAccess(exchange: exchange).learnRoles(namedIn: request.scopes)
        let requestID = try exchange.requestID
        let token: MintedToken
        do throws(MintFailure) {
            token = try await exchange.member.mint(request, by: exchange.actor, requestID: requestID)
        } catch {
            throw Problem(error)
        }
        // The log remembers that this key was used, and not the token's text. Another token must not
        // leave here: it would be in nobody's list.
        if request.name != nil, exchange.member.view.tokens.state.namedTokens[token.id] == nil {
            throw .conflict(
                "a token was already issued for this Idempotency-Key and cannot be shown again; find it at "
                    + "/1.0/tokens, delete it, and retry with a new Idempotency-Key")
        }
        return token
    }
}
