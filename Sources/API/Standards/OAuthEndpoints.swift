import Cluster
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// What other people's resource servers and libraries ask: introspection (RFC 7662), revocation (RFC 7009), and where all
/// of it is (RFC 8414; OpenID Connect Discovery).
enum OAuthEndpoints {
    static let introspectionPath = "/oauth2/introspect"
    static let revocationPath = "/oauth2/revoke"
    static let authorizationPath = "/oauth2/authorize"

    static let all: [Endpoint] = [
        .get("/.well-known/openid-configuration", EndpointDocument(
            id: "getOpenIDConfiguration", tag: .discovery, result: metadataSchema,
            summary: "Get the OpenID Connect discovery document", statuses: [200, 304]), discovery),
        .get("/.well-known/oauth-authorization-server", EndpointDocument(
            id: "getAuthorizationServerMetadata", tag: .discovery, result: metadataSchema,
            summary: "Get the OAuth authorization server metadata (RFC 8414)", statuses: [200, 304]), discovery),
        .get(authorizationPath, EndpointDocument(
            id: "authorize", tag: .oauth, result: .noJSON,
            summary: "Authorization endpoint. Always returns an error, because Credence has no browser authorization flow", statuses: [400]), authorize),
        .postForm(introspectionPath, introspection) { (exchange, form) throws(Problem) in
            try introspect(exchange, token: try form.required("token"), claims: try RequestedClaims(try form.value("claims")))
        },
        .postFormWaiting(revocationPath, revocation) { (exchange, form) async throws(Problem) in
            try await revoke(exchange, token: try form.required("token"))
        },
    ]

    private static let introspection = EndpointDocument(
        id: "introspectToken", tag: .oauth, result: introspectionSchema,
        summary: "Introspect a token: whether it is active, and its claims (RFC 7662)",
        body: [
            .required("token", .string, "The token."),
            .optional("token_type_hint", .string, "Ignored, because there is only one token type."),
            .optional("claims", .string, "Names of up to \(RequestedClaims.countMax) claims to return in the claims field, separated by spaces."),
        ],
        bodyType: .form, statuses: [200, 401, 503])

    private static let revocation = EndpointDocument(
        id: "revokeOAuthToken", tag: .oauth, result: .noJSON,
        summary: "Revoke a token (RFC 7009) as an administrator, as its bearer, or as the client it was issued to. Revoking an invalid token is not an error",
        body: [
            .required("token", .string, "The token."),
            .optional("token_type_hint", .string, "Ignored, because there is only one token type."),
        ],
        bodyType: .form, statuses: [200, 401, 403, 503])

    // MARK: Introspection

    private static let introspectionSchema: Schema = .component(
        "Introspection", "The result of an introspection (RFC 7662). An inactive token has only the field active.",
        [
            .required("active", .boolean), .optional("token_type", .string), .optional("scope", .string), .optional("sub", .string),
            .optional("jti", .string), .optional("exp", .integer), .optional("client_id", .string), .optional("iss", .string),
            .optional("iat", .integer), .optional("nbf", .integer),
            .optional("aud", .either([.string, .strings])),
            .optional("projects", .strings), .optional("cnf", .anyObject),
            .optional("claims", .anyObject, "The claims that the request named."),
        ])

    /// The caller asks for somebody else's token, which may be bound to a certificate that only he has seen: then `cnf`
    /// tells him which (RFC 8705 §3.2).
    private static func introspect(_ exchange: Exchange, token: String, claims: RequestedClaims?) throws(Problem) -> Answer {
        var expectation = Expectation()
        expectation.isBindingAsked = false
        let verdict = exchange.member.verify(
            Array(token.utf8).span, in: exchange.view, expecting: expectation, cache: exchange.workspace.value.signatures)
        let freshness = exchange.member.freshness(of: exchange.view)
        let good: VerifiedToken
        switch verdict {
        case .accepted(let token): good = token
        // `active: false` would make the caller throw a good token away.
        case .rejected(let reason, _) where reason.isOfMember: throw Problem(ofMember: reason)
        case .rejected: return .json(["active": false])
        }
        var answer: JSONObject = [
            "active": true, "token_type": "Bearer", "scope": .string(good.scopes.text), "sub": .string(good.subject),
            "jti": .string(good.tokenID),
        ]
        answer["exp"] = good.expiresAt.map(JSON.integer)
        answer["client_id"] = good.client.map(JSON.string)
        answer["iss"] = good.issuer.map(JSON.string)
        answer["iat"] = good.issuedAt.map(JSON.integer)
        answer["nbf"] = good.notBeforeAt.map(JSON.integer)
        answer["aud"] = good.claims["aud"]
        let projects = CallerDetails.projects(of: good, in: exchange.view.tokens)
        if !projects.isEmpty { answer["projects"] = .strings(projects) }
        answer["claims"] = claims?.values(in: good)
        answer["cnf"] = good.claims["cnf"]
        let reply = Answer.json(.object(answer))
        return StalenessWarning(freshness).map { reply.with(.warning, $0.value) } ?? reply
    }

    // MARK: Revocation

    /// RFC 7009 §2.2: a token that is no good already has what its owner wants, whatever is wrong with it.
    private static func revoke(_ exchange: Exchange, token: String) async throws(Problem) -> Answer {
        try exchange.limitStrangers()
        let bytes = Array(token.utf8)
        // One that is no good for want of its key would be good as soon as that is fetched.
        let exchange = try await IssuerKeyRefresh(exchange: exchange).knowingKey(of: bytes)
        let verdict = exchange.member.authenticate(
            bytes.span, in: exchange.view, expecting: Expectation(), cache: exchange.workspace.value.signatures, isUse: false)
        let known: VerifiedToken?
        switch verdict {
        case .accepted(let token): known = token
        case .rejected(.expired, _), .rejected(.tokenRevoked, _): known = nil
        case .rejected(_, let token): known = token
        }
        // Of tokens that their holder signs for himself he could make, and revoke, as many as fill the table for good.
        let isOwnMaking = known.map { $0.method != .cluster } ?? false
        let isOwn = TokenOwnership(exchange: exchange).brought(bytes) || (known.map(TokenOwnership(exchange: exchange).got) ?? false)
        let needsPermission = !isOwn || isOwnMaking
        if needsPermission { try exchange.caller.require(.admin, orRole: .revoke, in: exchange.view.tokens) }
        if case .rejected(let reason, nil) = verdict, reason.isOfMember { throw Problem(ofMember: reason) }
        if let known, needsPermission {
            let access = RoleAccess(exchange: exchange)
            let change = access.revocation(of: known, reason: nil)
            _ = try await access.acting(.revoke, making: [change]).propose(change)
        } else if let known {
            let change = RevokeToken(tokenID: known.tokenID, expiresAt: known.expiresAt, reason: nil)
            try RoleAccess(exchange: exchange).checkRoom(for: change, revokingOwn: known)
            _ = try await exchange.propose(change)
        }
        return Answer(status: .ok, body: .plain([], contentType: "application/json"))
    }

    // MARK: Discovery

    /// Nobody signs in here by a browser. Libraries want an address for it all the same, and it must answer.
    private static func authorize(_ exchange: Exchange) throws(Problem) -> Answer {
        OAuthError(.unsupportedResponseType, "browser authorization is not supported: applications get tokens at \(OAuthTokenEndpoint.path), and users get them from an administrator").answer
    }

    private static let metadataSchema: Schema = .component(
        "AuthorizationServerMetadata", "The server metadata of RFC 8414 and OpenID Connect Discovery.",
        [
            .required("issuer", .string), .required("jwks_uri", .string), .required("introspection_endpoint", .string),
            .required("introspection_endpoint_auth_methods_supported", .strings), .required("revocation_endpoint", .string),
            .required("revocation_endpoint_auth_methods_supported", .strings), .required("scopes_supported", .strings),
            .required("authorization_endpoint", .string), .required("response_types_supported", .strings),
            .required("subject_types_supported", .strings), .required("token_endpoint", .string),
            .required("grant_types_supported", .strings), .required("token_endpoint_auth_methods_supported", .strings),
            .required("token_endpoint_auth_signing_alg_values_supported", .strings),
            .required("tls_client_certificate_bound_access_tokens", .boolean), .required("id_token_signing_alg_values_supported", .strings),
        ])

    private static func discovery(_ exchange: Exchange) throws(Problem) -> Answer {
        guard let cluster = exchange.state.cluster, let place = exchange.view.tokens.documentsURL(at: exchange.member.id) else {
            throw .unavailable("the cluster has not been bootstrapped yet")
        }
        func url(_ path: String) -> JSON { .string(place + path) }
        let algorithms = Set(exchange.state.signingKeys.values.filter { $0.algorithm.hasPublicKey && $0.state != .retired }.map(\.algorithm.rawValue))
        let byCertificate = ["self_signed_tls_client_auth", "tls_client_auth"], bySecret = ["client_secret_basic", "client_secret_post"]
        let signatures = JWSAlgorithm.allCases.filter { !$0.isSymmetric }.map(\.rawValue)
        let document: JSON = [
            "issuer": .string(cluster.issuer), "jwks_uri": url("/.well-known/jwks.json"),
            "introspection_endpoint": url(introspectionPath), "introspection_endpoint_auth_methods_supported": .strings(["Bearer"] + bySecret + byCertificate),
            "revocation_endpoint": url(revocationPath), "revocation_endpoint_auth_methods_supported": .strings(bySecret + byCertificate),
            // OpenID Connect Discovery §3 wants openid here, authorization_endpoint and a response type, and RS256 for id tokens, of
            // which there are none.
            "scopes_supported": ["openid", "read", "write", "sign", "admin"], "authorization_endpoint": url(authorizationPath),
            "response_types_supported": ["none"], "subject_types_supported": ["public"],
            "token_endpoint": url(OAuthTokenEndpoint.path),
            "grant_types_supported": .strings([OAuthTokenEndpoint.clientCredentials, OAuthTokenEndpoint.tokenExchange]),
            "token_endpoint_auth_methods_supported": .strings(bySecret + ["private_key_jwt"] + byCertificate),
            "token_endpoint_auth_signing_alg_values_supported": .strings(signatures),
            "tls_client_certificate_bound_access_tokens": true,
            "id_token_signing_alg_values_supported": .strings(algorithms.union(["RS256"]).sorted()),
        ]
        return Answer.json(document).tagged().with(.cacheControl, "public, max-age=60")
    }
}

/// Decides whether a token belongs to the caller of the revocation endpoint.
private struct TokenOwnership {
    let exchange: Exchange

    /// Whether it is the caller who got a token at the token endpoint (RFC 7009 §2.1).
    func got(_ token: VerifiedToken) -> Bool {
        switch exchange.caller {
        case .client(let record): token.client == record.id
        case .certificate(let record, nil): token.client == record.fingerprint
        default: false
        }
    }

    /// Whether the request carries this very token as its own credential: whoever holds a token may end it.
    func brought(_ token: [UInt8]) -> Bool {
        guard let own = try? BearerToken.bytes(exchange.request.head, exchange.query, .headerOnly) else { return false }
        return own == token
    }
}
