import Crypto
package import HTTP

/// The reason why a sign-in at an identity provider failed. Descriptions never contain a token, code or secret.
package enum SignInError: Error, Equatable, Sendable {
    /// The request to the provider failed.
    case server(WebClientError)
    /// A URL from the cluster or the provider is invalid.
    case malformedURL(of: String, WebURLFlaw)
    /// The CA certificates that are configured for the provider cannot be read.
    case unusableAuthorities
    /// The discovery document has a different issuer (OpenID Connect Discovery 1.0 §4.3).
    case otherIssuer
    /// A field of the response is missing or malformed.
    case unusableAnswer(lacking: String)
    /// The provider does not support this sign-in flow.
    case notOffered(Way)
    /// An error response with a code from RFC 6749 or RFC 8628. `words` is the provider's description, which is
    /// untrusted and must be sanitized before it is printed to a terminal.
    case refused(code: String, words: String?)
    /// The provider is overloaded or limits the request rate.
    case busy(status: Int, retryAfterSeconds: Int64?)
    /// The ID token is a JWE.
    case encryptedToken
    /// The response belongs to another sign-in (RFC 6749 §10.12) or comes from another provider (RFC 9207).
    case notAsked
    /// The token is not for this sign-in: `nonce`, `aud` or `iss` (OpenID Connect Core 1.0 §3.1.3.7).
    case wrongToken(claim: String)
    /// The user did not sign in before the deadline.
    case expired

    package enum Way: Equatable, Sendable { case browser, device }

    /// Whether the same request may succeed later.
    package var isTemporary: Bool {
        switch self {
        case .server(let error): error.mayPass
        case .busy, .refused("temporarily_unavailable", _): true
        default: false
        }
    }
}

extension SignInError: CustomStringConvertible {
    /// Worded to follow the provider's name and a colon.
    package var description: String {
        switch self {
        case .server(.certificate(.unknownAuthority)):
            "the server's certificate is not issued by a trusted CA; an administrator can add the CA with `credence issuer edit --issuer-ca`"
        case .server(let error): "\(error)"
        case .busy(let status, _): "the provider is busy or unavailable (status \(status)); try again later"
        case .encryptedToken: "the ID token is encrypted; turn off ID token encryption for this client at the provider"
        case .malformedURL(let name, let flaw): "\(name) \(flaw)"
        case .unusableAuthorities:
            "the CA certificates stored for this provider cannot be read; add the issuer again with --issuer-ca"
        case .otherIssuer:
            "the provider reports a different issuer URL than the one configured in the cluster; the two must match exactly"
        case .unusableAnswer(let field):
            "the response has no usable \(field); check that this is an OpenID Connect provider"
        case .notOffered(.browser): "the provider does not support browser sign-in; try --device"
        case .notOffered(.device): "the provider does not support the device flow (RFC 8628); omit --device"
        case .refused("access_denied", let words): "the provider denied the sign-in\(Self.parenthesized(words))"
        case .refused("invalid_grant", let words):
            "the provider no longer recognizes this sign-in\(Self.parenthesized(words)); sign in again"
        case .refused("invalid_scope", let words):
            "the provider rejected the requested scopes\(Self.parenthesized(words)); an administrator can choose others with `credence issuer edit --login-scope`"
        case .refused("not_allowed", let words):
            "the provider rejected the sign-in: not_allowed\(Self.parenthesized(words)); if offline tokens are not allowed, an administrator can omit offline_access with `credence issuer edit --login-scope`"
        case .refused("invalid_client", let words), .refused("unauthorized_client", let words):
            "the provider rejected the client (\(words ?? "no reason given")); check that it is registered as a public client, or pass its secret with --client-secret-file"
        case .refused(let code, let words): "the provider rejected the sign-in: \(code)\(words.map { ", \($0)" } ?? "")"
        case .notAsked: "ignored a response that belongs to a different sign-in; sign in again"
        case .wrongToken(let claim): "ignored a token that was not issued for this sign-in (\(claim))"
        case .expired: "the sign-in was not completed in time; sign in again"
        }
    }

    private static func parenthesized(_ words: String?) -> String {
        guard let words, !words.isEmpty else { return "" }
        return " (\(words))"
    }
}
