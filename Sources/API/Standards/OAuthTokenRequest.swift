import Bodies
import JOSE
import Tokens

/// The parameters of a token request, parsed before the client is authenticated.
struct OAuthTokenRequest {
    enum Grant {
        case clientCredentials
        case exchange(subjectToken: String)
    }

    let grant: Grant
    let clientID: String?
    let assertion: String?
    /// Nil if the request names no scopes, so that the grant's default applies.
    let scopes: [String]?
    let audiences: [String]
    /// Whether the token is to be bound to the client's certificate (RFC 8705 §3).
    let isBound: Bool
    let lifetimeSeconds: Int64?
    /// When the user signed in, and the previous token of that sign-in. It can only cause a rejection, so it needs no
    /// proof.
    let history: SignInHistory?
    /// Selects the `typ` header of the issued token, which some applications check. Nil for the client's default.
    let tokenType: MintRequest.TokenType?

    init(_ form: FormBody) throws(OAuthError) {
        grant = try Self.grant(in: form)
        tokenType = try form.oauthValue(\.requestedTokenType).map { (text) throws(OAuthError) in
            try Self.tokenType("requested_token_type", text)
        }
        clientID = try form.oauthValue(\.clientID)
        assertion = try Self.assertion(in: form)
        scopes = try Self.scopes(in: form)
        audiences = Self.audiences(in: form)
        history = try Self.history(in: form)
        lifetimeSeconds = try Self.lifetimeSeconds(in: form)
        switch try form.oauthValue(\.certificateBound) {
        case nil, "false": isBound = false
        case "true": isBound = true
        default: throw OAuthError(.invalidRequest, "certificate_bound must be true or false")
        }
    }

    private static func grant(in form: FormBody) throws(OAuthError) -> Grant {
        switch try form.oauthValue(\.grantType) {
        case OAuthName.clientCredentials: return .clientCredentials
        case OAuthName.tokenExchange: return .exchange(subjectToken: try subjectToken(in: form))
        case nil: throw OAuthError(.invalidRequest, "grant_type is required")
        default:
            throw OAuthError(
                .unsupportedGrantType,
                "grant_type must be \(OAuthName.clientCredentials) or \(OAuthName.tokenExchange)")
        }
    }

    private static func subjectToken(in form: FormBody) throws(OAuthError) -> String {
        let subjectType = try form.oauthValue(\.subjectTokenType) ?? ""
        if subjectType != OAuthName.idTokenType {
            _ = try tokenType("subject_token_type", subjectType)
        }
        guard try form.oauthValue(\.actorToken) == nil else {
            throw OAuthError(.invalidRequest, "actor_token is not supported; the requesting client is the actor")
        }
        guard let token = try form.oauthValue(\.subjectToken) else {
            throw OAuthError(.invalidRequest, "subject_token is required")
        }
        return token
    }

    static func assertion(in form: FormBody) throws(OAuthError) -> String? {
        let assertion = try form.oauthValue(\.clientAssertion)
        let expectedType = assertion == nil ? nil : OAuthName.assertionType
        guard try form.oauthValue(\.clientAssertionType) == expectedType else {
            throw OAuthError(
                .invalidRequest,
                "client_assertion_type must be \(OAuthName.assertionType) and must be sent together with client_assertion"
            )
        }
        return assertion
    }

    private static func scopes(in form: FormBody) throws(OAuthError) -> [String]? {
        guard let text = try form.oauthValue(\.scope) else { return nil }
        guard let words = ScopeToken.words(of: text) else {
            throw OAuthError(.invalidScope, "scope must be a list of names separated by single spaces")
        }
        return words
    }

    /// The values of `resource`, followed by the new values of `audience`.
    private static func audiences(in form: FormBody) -> [String] {
        var audiences = form.values("resource")
        for audience in form.values("audience") where !audiences.contains(audience) {
            audiences.append(audience)
        }
        return audiences
    }

    private static func history(in form: FormBody) throws(OAuthError) -> SignInHistory? {
        guard let text = try form.oauthValue(\.signedInAt) else { return nil }
        guard let startedAt = Int64(text), startedAt >= 0 else {
            throw OAuthError(.invalidRequest, "signed_in_at must be a Unix time in seconds")
        }
        let previousID = try form.oauthValue(\.previousTokenID)
        return SignInHistory(startedAt: startedAt, tokenIDs: previousID.map { [$0] } ?? [])
    }

    private static func lifetimeSeconds(in form: FormBody) throws(OAuthError) -> Int64? {
        guard let text = try form.oauthValue(\.expiresIn) else { return nil }
        guard let seconds = Int64(text), seconds > 0 else {
            throw OAuthError(.invalidRequest, "expires_in must be a positive number of seconds")
        }
        return seconds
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

extension FormBody {
    /// Like `value`, but fails with an OAuth error.
    fileprivate func oauthValue(_ field: KeyPath<OAuthTokenRequestFields, some NamedField>) throws(OAuthError)
        -> String?
    {
        do throws(Problem) {
            return try value(field)
        } catch {
            throw OAuthError(.invalidRequest, error.message)
        }
    }
}
