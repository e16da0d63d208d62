import Bodies
import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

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
        func value(_ field: KeyPath<OAuthTokenRequestFields, some NamedField>) throws(OAuthError) -> String? {
            do throws(Problem) { return try form.value(field) } catch {
                throw OAuthError(.invalidRequest, error.message)
            }
        }
        switch try value(\.grantType) {
        case OAuthName.clientCredentials: grant = .clientCredentials
        case OAuthName.tokenExchange:
            let subjectType = try value(\.subjectTokenType) ?? ""
            if subjectType != OAuthName.idTokenType {
                _ = try Self.tokenType("subject_token_type", subjectType)
            }
            guard try value(\.actorToken) == nil else {
                throw OAuthError(.invalidRequest, "actor_token is not supported; the requesting client is the actor")
            }
            guard let token = try value(\.subjectToken) else {
                throw OAuthError(.invalidRequest, "subject_token is required")
            }
            grant = .exchange(subjectToken: token)
        case nil: throw OAuthError(.invalidRequest, "grant_type is required")
        default:
            throw OAuthError(
                .unsupportedGrantType,
                "grant_type must be \(OAuthName.clientCredentials) or \(OAuthName.tokenExchange)")
        }
        tokenType = try Self.tokenType(
            "requested_token_type", try value(\.requestedTokenType) ?? OAuthName.accessTokenType)
        clientID = try value(\.clientID)
        assertion = try value(\.clientAssertion)
        guard try value(\.clientAssertionType) == (assertion == nil ? nil : OAuthName.assertionType) else {
            throw OAuthError(
                .invalidRequest,
                "client_assertion_type must be \(OAuthName.assertionType) and must be sent together with client_assertion"
            )
        }
        if let text = try value(\.scope) {
            guard let words = ScopeToken.words(of: text) else {
                throw OAuthError(.invalidScope, "scope must be a list of names separated by single spaces")
            }
            scopes = words
        } else {
            scopes = nil
        }
        let resources = form.values("resource")
        audiences = form.values("audience").reduce(into: resources) { if !$0.contains($1) { $0.append($1) } }
        if let text = try value(\.signedInAt) {
            guard let startedAt = Int64(text), startedAt >= 0 else {
                throw OAuthError(.invalidRequest, "signed_in_at must be a Unix time in seconds")
            }
            history = SignInHistory(startedAt: startedAt, tokenIDs: try value(\.previousTokenID).map { [$0] } ?? [])
        } else {
            history = nil
        }
        if let text = try value(\.expiresIn) {
            guard let seconds = Int64(text), seconds > 0 else {
                throw OAuthError(.invalidRequest, "expires_in must be a positive number of seconds")
            }
            lifetimeSeconds = seconds
        } else {
            lifetimeSeconds = nil
        }
        switch try value(\.certificateBound) {
        case nil, "false": isBound = false
        case "true": isBound = true
        default: throw OAuthError(.invalidRequest, "certificate_bound must be true or false")
        }
    }

    private static func tokenType(_ name: String, _ text: String) throws(OAuthError) -> MintRequest.TokenType {
        switch text {
        case OAuthName.accessTokenType: return .accessToken
        case OAuthName.jwtType: return .jwt
        default:
            throw OAuthError(
                .invalidRequest,
                "\(name) must be \(OAuthName.accessTokenType) or \(OAuthName.jwtType)")
        }
    }
}
