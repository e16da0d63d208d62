import Bodies
import Cluster
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import Intake
import JOSE
import Notation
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
            id: "getOpenIDConfiguration", tag: .discovery, access: .open, result: AuthorizationServerMetadataFields.schema,
            summary: "Get the OpenID Connect discovery document", statuses: [200, 304]), discovery),
        .get("/.well-known/oauth-authorization-server", EndpointDocument(
            id: "getAuthorizationServerMetadata", tag: .discovery, access: .open, result: AuthorizationServerMetadataFields.schema,
            summary: "Get the OAuth authorization server metadata (RFC 8414)", statuses: [200, 304]), discovery),
        .get(authorizationPath, EndpointDocument(
            id: "authorize", tag: .oauth, access: .open, result: .noJSON,
            summary: "Authorization endpoint. Always returns an error, because Credence has no browser authorization flow", statuses: [400]), authorize),
        IntrospectionEndpoint.endpoint,
        .postFormWaiting(revocationPath, revocation) { (exchange, form) async throws(Problem) in
            // With the line end of a file, a valid token would count as an invalid one, and stay in effect.
            let token: String = PlainText.trimmed(try form.required(\OAuthRevocationRequestFields.token))
            try exchange.limitStrangers()
            let authenticated: Exchange
            do throws(OAuthError) {
                authenticated = try await authenticatingAssertion(in: form, exchange)
            } catch {
                return error.answer
            }
            return try await revoke(authenticated, token: token)
        },
    ]

    private static let revocation = EndpointDocument(
        id: "revokeOAuthToken", tag: .oauth, access: .scopeOrProof(.admin, .thatToken), role: .revoke, result: .noJSON,
        summary: "Revoke a token (RFC 7009) as an administrator, as its bearer, or as the client it was issued to. Revoking an invalid token is not an error",
        body: OAuthRevocationRequestFields.requestProperties, bodyType: .form, statuses: [200, 401, 403, 503])

    // MARK: Revocation

    /// The client of a `client_assertion` becomes the caller, unless the request has another credential.
    private static func authenticatingAssertion(in form: FormBody, _ exchange: Exchange) async throws(OAuthError) -> Exchange {
        guard !exchange.caller.isTrusted, let text: String = try OAuthTokenRequest.assertion(in: form) else { return exchange }
        let client: OAuthClient = try await OAuthClientAuthentication(exchange: exchange, path: revocationPath).oauthClient(assertion: text, clientID: form.values("client_id").first)
        return exchange.with(caller: exchange.state.certificateEntry(presented: client.id).map { .certificate($0, token: nil) })
    }

    /// RFC 7009 §2.2: a token that is no good already has what its owner wants, whatever is wrong with it.
    private static func revoke(_ exchange: Exchange, token: String) async throws(Problem) -> Answer {
        let bytes = Array(token.utf8)
        // One that is no good for want of its key would be good as soon as that is fetched.
        let exchange = try await IssuerKeyRefresh(exchange: exchange).knowingKey(of: bytes).confirmingAbsence(of: bytes)
        let verdict = exchange.member.authenticate(
            bytes.span, in: exchange.view, expecting: Expectation(), cache: exchange.workspace.value.signatures, isUse: false)
        let known: VerifiedToken?
        switch verdict {
        case .accepted(let token): known = token
        case .rejected(.expired, let token?):
            // Verification reports the expiry before a revocation. A repeated request must not grow the log.
            known = token.isExpiryFinal || exchange.state.revokedTokens.contains(token.tokenID) ? nil : token
        case .rejected(.tokenRevoked, let token?): known = exchange.view.tokens.mayUndoRevocation(of: token) ? token : nil
        case .rejected(_, let token): known = token
        }
        // Of tokens that their holder signs for himself he could make, and revoke, as many as fill the table for good.
        let isOwnMaking = known.map { $0.method != .cluster } ?? false
        let ownership = TokenOwnership(exchange: exchange)
        let isOwn = ownership.brought(bytes) || (known.map(ownership.got) ?? ownership.isClient)
        let needsPermission = !isOwn || isOwnMaking
        if needsPermission { try exchange.caller.require(.admin, orRole: .revoke, in: exchange.view.tokens) }
        if case .rejected(let reason, nil) = verdict, reason.isOfMember { throw Problem(ofMember: reason) }
        if let known, needsPermission {
            let access = RoleAccess(exchange: exchange)
            let change = access.revocation(of: known, reason: nil)
            _ = try await access.acting(.revoke, making: [change]).propose(change)
        } else if let known {
            let change = try RoleAccess(exchange: exchange).selfRevocation(of: known)
            _ = try await exchange.propose(change)
        }
        return Answer(status: .ok, body: .plain([], contentType: "application/json"))
    }

    // MARK: Discovery

    /// Nobody signs in here by a browser. Libraries want an address for it all the same, and it must answer.
    private static func authorize(_ exchange: Exchange) throws(Problem) -> Answer {
        OAuthError(.unsupportedResponseType, "browser authorization is not supported: applications get tokens at \(OAuthTokenEndpoint.path), and users get them from an administrator").answer
    }

    private static func discovery(_ exchange: Exchange) throws(Problem) -> Answer {
        guard let cluster = exchange.state.cluster, let place = exchange.view.tokens.documentsURL(at: exchange.member.id) else {
            throw .unavailable(withoutCode: "the cluster has not been bootstrapped yet")
        }
        
        let algorithms = Set(exchange.state.signingKeys.values.filter { $0.algorithm.hasPublicKey && $0.state != .retired }.map(\.algorithm.rawValue))
        let byCertificate = ["self_signed_tls_client_auth", "tls_client_auth"], bySecret = ["client_secret_basic", "client_secret_post"]
        let signatures = JWSAlgorithm.allCases.filter { !$0.isSymmetric }.map(\.rawValue)
        let document = Body<AuthorizationServerMetadataFields> {
            $0.issuer = cluster.issuer
            $0.jwksURI = place + "/.well-known/jwks.json"
            $0.introspectionEndpoint = place + introspectionPath
            $0.introspectionEndpointAuthMethodsSupported = ["Bearer"] + bySecret + byCertificate
            $0.revocationEndpoint = place + revocationPath
            $0.revocationEndpointAuthMethodsSupported = bySecret + ["private_key_jwt"] + byCertificate
            $0.revocationEndpointAuthSigningAlgValuesSupported = signatures
            // OpenID Connect Discovery §3 wants openid here, authorization_endpoint and a response type, and RS256 for id tokens, of
            // which there are none.
            $0.scopesSupported = ["openid"] + BuiltInScopes.all
            $0.authorizationEndpoint = place + authorizationPath
            $0.responseTypesSupported = ["none"]
            $0.subjectTypesSupported = ["public"]
            $0.tokenEndpoint = place + OAuthTokenEndpoint.path
            $0.grantTypesSupported = [OAuthName.clientCredentials, OAuthName.tokenExchange]
            $0.tokenEndpointAuthMethodsSupported = bySecret + ["private_key_jwt"] + byCertificate
            $0.tokenEndpointAuthSigningAlgValuesSupported = signatures
            $0.tlsClientCertificateBoundAccessTokens = true
            $0.idTokenSigningAlgValuesSupported = algorithms.union(["RS256"]).sorted()
        }
        return Answer.json(document.json).tagged().with(.cacheControl, "public, max-age=60")
    }
}

/// Decides whether a token belongs to the caller of the revocation endpoint.
private struct TokenOwnership {
    let exchange: Exchange

    /// A client cannot know whether its token has already ended, so it needs no permission for an invalid one.
    var isClient: Bool {
        switch exchange.caller {
        case .client, .certificate(_, nil): true
        default: false
        }
    }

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
