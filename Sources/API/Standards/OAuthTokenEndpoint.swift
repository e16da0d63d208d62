import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// Serves `/oauth2/token`, where a client requests tokens (RFC 6749 §4.4) or exchanges them for narrower ones
/// (RFC 8693). The client authenticates with mTLS (RFC 8705 §2), a JWT signed with its certificate's key (RFC 7523), or
/// a secret.
enum OAuthTokenEndpoint {
    static let path = "/oauth2/token"
    static let clientCredentials = "client_credentials"
    static let tokenExchange = "urn:ietf:params:oauth:grant-type:token-exchange"
    static let assertionType = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"
    static let accessTokenType = "urn:ietf:params:oauth:token-type:access_token"
    static let jwtType = "urn:ietf:params:oauth:token-type:jwt"
    /// The type of an identity provider's ID token. It is accepted as a subject token, but never issued.
    static let idTokenType = "urn:ietf:params:oauth:token-type:id_token"

    static let all: [Endpoint] = [
        .postFormWaiting(path, document) { (exchange, form) async throws(Problem) in
            try exchange.limitStrangers()
            do throws(OAuthError) {
                let request = try OAuthTokenRequest(form)
                let exchange = try await OAuthClientAuthentication(exchange: exchange).knowingKeys(for: request)
                let client =
                    if let holder = try OAuthClientAuthentication(exchange: exchange).holder(of: request) {
                        holder
                    } else {
                        try await OAuthClientAuthentication(exchange: exchange).oauthClient(request)
                    }
                return try await OAuthGrant(exchange: exchange).grant(request, to: client)
            } catch {
                return error.answer
            }
        }
    ]

    private static let document = EndpointDocument(
        id: "requestOAuthToken", tag: .oauth, result: OAuthGrant.schema,
        summary:
            "Issue a token to a client that authenticates with a trusted certificate or a secret. Supports client_credentials (RFC 6749) and exchange for a narrower token (RFC 8693)",
        body: [
            .required("grant_type", .string, "\(clientCredentials) or \(tokenExchange)."),
            .optional(
                "client_id", .string,
                "ID of a client with a secret, or the fingerprint of the client certificate (optional for certificate clients)."
            ),
            .optional("client_secret", .string, "Client secret, unless it is sent with Authorization: Basic."),
            .optional(
                "client_assertion_type", .string, "\(assertionType). Omit it when the client authenticates with mTLS."),
            .optional(
                "client_assertion", .string,
                "A JWT signed with the certificate's key. iss and sub are the certificate's fingerprint, aud is the issuer or the request URL, and iat and exp are set. Each assertion is valid for one request within \(ClientAssertion.usableSecondsMax) s."
            ),
            .optional(
                "scope", .string,
                "Scopes, separated by spaces. Default for client_credentials: read, or all of the client's scopes if it has a secret. Default for an exchange: all of the token's scopes that the client may have."
            ),
            .optional("audience", .string, "Audience (aud) of the token. May be repeated."),
            .optional("expires_in", .string, "Lifetime in seconds. It can only shorten the token's default lifetime."),
            .optional("resource", .string, "Alias of audience (RFC 8707)."),
            .optional(
                "certificate_bound", .string, "Set to true to bind the token to the client certificate (RFC 8705 §3)."),
            .optional(
                "subject_token", .string,
                "The token to exchange. A token from a trusted external issuer needs no other client authentication."),
            .optional("subject_token_type", .string, "\(accessTokenType), \(jwtType), or \(idTokenType)."),
            .optional(
                "signed_in_at", .string,
                "For a refreshed ID token: the Unix time of the original sign-in. A later revocation of the subject rejects the exchange."
            ),
            .optional(
                "previous_token_id", .string,
                "With signed_in_at: the ID of the token being renewed. If it is revoked, the exchange is rejected."),
            .optional(
                "requested_token_type", .string,
                "An access token or JWT type, as for subject_token_type. Use \(jwtType) for applications that accept only typ JWT."
            ),
        ],
        bodyType: .form, statuses: [200, 400, 401, 429, 503])
}

/// The parameters of a token request, parsed before the client is authenticated.
struct OAuthTokenRequest {
    enum Grant {
        case clientCredentials
        case exchange(subjectToken: String)
    }

    let grant: Grant
    let clientID: String?
    let assertion: String?
    let scopes: [String]?
    let audiences: [String]
    let isBound: Bool
    let lifetimeSeconds: Int64?
    let history: SignInHistory?
    /// Selects the `typ` header of the issued token, which some applications check.
    let tokenType: MintRequest.TokenType

    init(_ form: FormBody) throws(OAuthError) {
        func value(_ name: String) throws(OAuthError) -> String? {
            do throws(Problem) { return try form.value(name) } catch {
                throw OAuthError(.invalidRequest, error.message)
            }
        }
        switch try value("grant_type") {
        case OAuthTokenEndpoint.clientCredentials: grant = .clientCredentials
        case OAuthTokenEndpoint.tokenExchange:
            let subjectType = try value("subject_token_type") ?? ""
            if subjectType != OAuthTokenEndpoint.idTokenType {
                _ = try Self.tokenType("subject_token_type", subjectType)
            }
            guard try value("actor_token") == nil else {
                throw OAuthError(.invalidRequest, "actor_token is not supported; the requesting client is the actor")
            }
            guard let token = try value("subject_token") else {
                throw OAuthError(.invalidRequest, "subject_token is required")
            }
            grant = .exchange(subjectToken: token)
        case nil: throw OAuthError(.invalidRequest, "grant_type is required")
        default:
            throw OAuthError(
                .unsupportedGrantType,
                "grant_type must be \(OAuthTokenEndpoint.clientCredentials) or \(OAuthTokenEndpoint.tokenExchange)")
        }
        tokenType = try Self.tokenType(
            "requested_token_type", try value("requested_token_type") ?? OAuthTokenEndpoint.accessTokenType)
        clientID = try value("client_id")
        assertion = try value("client_assertion")
        guard try value("client_assertion_type") == (assertion == nil ? nil : OAuthTokenEndpoint.assertionType) else {
            throw OAuthError(
                .invalidRequest,
                "client_assertion_type must be \(OAuthTokenEndpoint.assertionType) and must be sent together with client_assertion"
            )
        }
        if let text = try value("scope") {
            guard let words = ScopeToken.words(of: text) else {
                throw OAuthError(.invalidScope, "scope must be a list of names separated by single spaces")
            }
            scopes = words
        } else {
            scopes = nil
        }
        let resources = form.values("resource")
        audiences = form.values("audience").reduce(into: resources) { if !$0.contains($1) { $0.append($1) } }
        if let text = try value("signed_in_at") {
            guard let startedAt = Int64(text), startedAt >= 0 else {
                throw OAuthError(.invalidRequest, "signed_in_at must be a Unix time in seconds")
            }
            history = SignInHistory(startedAt: startedAt, tokenIDs: try value("previous_token_id").map { [$0] } ?? [])
        } else {
            history = nil
        }
        if let text = try value("expires_in") {
            guard let seconds = Int64(text), seconds > 0 else {
                throw OAuthError(.invalidRequest, "expires_in must be a positive number of seconds")
            }
            lifetimeSeconds = seconds
        } else {
            lifetimeSeconds = nil
        }
        switch try value("certificate_bound") {
        case nil, "false": isBound = false
        case "true": isBound = true
        default: throw OAuthError(.invalidRequest, "certificate_bound must be true or false")
        }
    }

    private static func tokenType(_ name: String, _ text: String) throws(OAuthError) -> MintRequest.TokenType {
        switch text {
        case OAuthTokenEndpoint.accessTokenType: return .accessToken
        case OAuthTokenEndpoint.jwtType: return .jwt
        default:
            throw OAuthError(
                .invalidRequest,
                "\(name) must be \(OAuthTokenEndpoint.accessTokenType) or \(OAuthTokenEndpoint.jwtType)")
        }
    }
}
