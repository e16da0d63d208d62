package import HTTP
import JOSE

/// The parts of a provider's metadata (OpenID Connect Discovery 1.0 §3) that sign-in uses.
///
/// An optional endpoint is validated only when it is used, so a bad one does not break the flows that do not need it.
package struct ProviderDocument: Equatable, Sendable {
    package enum Endpoint: String, Sendable, CaseIterable {
        case authorization = "authorization_endpoint"
        case deviceAuthorization = "device_authorization_endpoint"
        case revocation = "revocation_endpoint"
    }

    package let token: WebURL
    private let endpoints: [Endpoint: String]
    /// Whether the document was fetched over TLS. Its endpoints must then use TLS too.
    private let isSecure: Bool
    /// Nil if the provider does not list its scopes. Some providers reject scopes that they do not know.
    private let supportedScopes: Set<String>?
    /// Whether a client may send its secret in the `Authorization` header, which is the default method.
    package let takesBasic: Bool
    /// Whether a client may send its secret in the form.
    let takesSecretInForm: Bool
    let supportsPKCE: Bool

    /// The standard location (§4). The issuer's path comes before the well-known path.
    package static func location(of issuer: String) throws(SignInError) -> WebURL {
        let path = ".well-known/openid-configuration"
        return try url(issuer.hasSuffix("/") ? issuer + path : "\(issuer)/\(path)", "issuer", requiringTLS: false)
    }

    static func location(for provider: SignInProvider) throws(SignInError) -> WebURL {
        guard let text = provider.discoveryURL else { return try location(of: provider.issuer) }
        return try url(text, "discovery_url", requiringTLS: false)
    }

    package init(_ bytes: [UInt8], of issuer: String, isSecure: Bool = true) throws(SignInError) {
        guard let document = try? JSON(parsing: bytes), case .object = document else {
            throw .unusableAnswer(lacking: "discovery document")
        }
        guard document["issuer"]?.stringValue?.hasSameBytes(as: issuer) == true else { throw .otherIssuer }
        guard let token = document["token_endpoint"]?.stringValue else {
            throw .unusableAnswer(lacking: "token_endpoint")
        }
        self.token = try Self.url(token, "token_endpoint", requiringTLS: isSecure)
        self.isSecure = isSecure
        endpoints = Endpoint.allCases.reduce(into: [:]) { found, endpoint in
            if let text = document[endpoint.rawValue]?.stringValue, !text.isEmpty { found[endpoint] = text }
        }
        /// Some providers write an empty list for a field that they do not maintain.
        func list(_ name: String) -> Set<String>? {
            let values = Set(document[name]?.arrayValue?.compactMap(\.stringValue) ?? [])
            return values.isEmpty ? nil : values
        }
        supportedScopes = list("scopes_supported")
        let methods = list("token_endpoint_auth_methods_supported") ?? ["client_secret_basic"]
        takesBasic = methods.contains("client_secret_basic")
        takesSecretInForm = methods.contains("client_secret_post")
        supportsPKCE = list("code_challenge_methods_supported")?.contains("S256") ?? false
    }

    /// Returns nil if the provider has no such endpoint.
    package func url(of endpoint: Endpoint) throws(SignInError) -> WebURL? {
        guard let text = endpoints[endpoint] else { return nil }
        return try Self.url(text, endpoint.rawValue, requiringTLS: isSecure)
    }

    /// The `scope` parameter of a sign-in. It always has `openid`, without which there is no ID token.
    package func scope(for provider: SignInProvider) -> String {
        guard !provider.hasExactScopes, let supportedScopes else { return provider.scopes.joined(separator: " ") }
        return provider.scopes.filter { $0 == "openid" || supportedScopes.contains($0) }.joined(separator: " ")
    }

    private static func url(_ text: String, _ name: String, requiringTLS: Bool) throws(SignInError) -> WebURL {
        let url: WebURL
        do throws(WebURLFlaw) { url = try WebURL(text) } catch { throw .malformedURL(of: name, error) }
        guard url.isSecure || !requiringTLS else { throw .malformedURL(of: name, .clearText) }
        return url
    }
}
