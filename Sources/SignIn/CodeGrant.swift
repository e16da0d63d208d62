import Crypto
package import HTTP
import JOSE
import Notation

/// One browser sign-in, using the OpenID Connect authorization code grant with PKCE (RFC 6749 §4.1, RFC 7636).
package struct CodeGrant: Equatable, Sendable {
    /// Returned in the authorization response, which ties the response to this sign-in.
    package let state: String
    /// Returned in the ID token.
    package let nonce: String
    /// The PKCE verifier, which is required to redeem the code.
    package let verifier: String
    /// The URL to which the browser delivers the authorization response.
    package let redirect: String

    package init(state: String, nonce: String, verifier: String, redirect: String) {
        self.state = state
        self.nonce = nonce
        self.verifier = verifier
        self.redirect = redirect
    }

    package static func begin(redirect: String) -> CodeGrant {
        CodeGrant(state: randomSecret(), nonce: randomSecret(), verifier: randomSecret(), redirect: redirect)
    }

    /// Returns 256 random bits, as RFC 7636 §7.1 recommends for a verifier.
    static func randomSecret() -> String { Base64URL.encode(SecureRandom.bytes(32)) }

    /// The PKCE parameters of an authorization request (RFC 7636 §4.3).
    static func challenge(for verifier: String) -> [(name: String, value: String)] {
        [("code_challenge", Base64URL.encode(SHA256.hash(Array(verifier.utf8)))), ("code_challenge_method", "S256")]
    }

    /// The authorization URL that the browser opens.
    package func location(at document: ProviderDocument, for provider: SignInProvider) throws(SignInError) -> String {
        guard let endpoint = try document.url(of: .authorization) else { throw .notOffered(.browser) }
        var parameters: [(name: String, value: String)] = [
            ("response_type", "code"),
            ("client_id", provider.clientID),
            ("redirect_uri", redirect),
            ("scope", document.scope(for: provider)),
            ("state", state),
            ("nonce", nonce),
        ]
        parameters += Self.challenge(for: verifier)
        let separator = endpoint.target.contains("?") ? "&" : "?"
        return "\(endpoint)\(separator)\(PercentEncoding.form(parameters))"
    }

    /// Returns the code from an authorization response to this sign-in.
    package func code(in response: QueryItems, from provider: SignInProvider) throws(SignInError) -> String {
        // Check `state` first, even for an error response, because another site may have sent the browser here.
        guard response.values("state") == [state] else { throw .notAsked }
        if let issuer = response["iss"], !issuer.hasSameBytes(as: provider.issuer) { throw .notAsked }
        if let code = response["error"] { throw .refused(code: code, words: response["error_description"]) }
        guard let code = response["code"], !code.isEmpty else { throw .unusableAnswer(lacking: "code") }
        return code
    }

    /// The form that exchanges the code for tokens.
    package func form(code: String) -> [(name: String, value: String)] {
        [("grant_type", "authorization_code"), ("code", code), ("redirect_uri", redirect), ("code_verifier", verifier)]
    }

    /// Checks the issuer, audience and nonce before the token is sent to the cluster, which verifies the rest. The
    /// signature need not be checked here, because the token came directly from the provider over TLS.
    package func check(_ idToken: String, from provider: SignInProvider) throws(SignInError) {
        try IDToken.check(idToken, from: provider)
        guard IDToken.claims(idToken)?["nonce"]?.stringValue == nonce else { throw .wrongToken(claim: "nonce") }
    }
}
