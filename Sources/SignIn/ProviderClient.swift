import Crypto
package import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Notation

/// The tokens that a provider issues after a sign-in.
package struct ProviderTokens: Sendable {
    /// Some providers omit it from refresh responses.
    package let idToken: String?
    /// Obtains new tokens without user interaction. Nil if the provider issued none.
    package let refreshToken: String?

    package func requireIDToken() throws(SignInError) -> String {
        guard let idToken else { throw .unusableAnswer(lacking: "id_token") }
        return idToken
    }
}

/// Calls one identity provider on behalf of a user who signs in there.
package struct ProviderClient: Sendable {
    package let provider: SignInProvider
    private let web: WebClient
    /// The client secret. Most sign-in clients are public and have none.
    private let secret: String?

    /// - Parameter now: Unix seconds.
    package init(_ provider: SignInProvider, secret: String?, on loop: EventLoop, now: @escaping @Sendable () -> Int64)
        throws(SignInError)
    {
        self.provider = provider
        self.secret = secret
        do throws(CryptoError) {
            web = WebClient(loop: loop, anchors: try Self.anchors(of: provider), proxies: .ofProcess, now: now)
        } catch {
            throw .unusableAuthorities
        }
    }

    private static func anchors(of provider: SignInProvider) throws(CryptoError) -> TrustAnchors {
        guard let text = provider.authorities else { return try .ofSystem() }
        var anchors: [Certificate] = []
        for block in try PEM.decode(text) where block.label == "CERTIFICATE" {
            anchors.append(try Certificate(der: block.bytes))
        }
        return try TrustAnchors(anchors: anchors)
    }

    /// Fetches the discovery document.
    package func document() async throws(SignInError) -> ProviderDocument {
        let location = try ProviderDocument.location(for: provider)
        let bytes: [UInt8]
        do throws(WebClientError) {
            bytes = try await web.getFollowingRedirects(location)
        } catch {
            throw .server(error)
        }
        return try ProviderDocument(bytes, of: provider.issuer, isSecure: location.isSecure)
    }

    /// Requests tokens with the grant in `form`: an authorization code, a device code or a refresh token.
    package func tokens(by form: [(name: String, value: String)], at document: ProviderDocument)
        async throws(SignInError) -> ProviderTokens
    {
        let response = try await call(document.token, form, document)
        return ProviderTokens(
            idToken: response["id_token"]?.stringValue, refreshToken: response["refresh_token"]?.stringValue)
    }

    package func tokens(refreshing token: String, at document: ProviderDocument) async throws(SignInError)
        -> ProviderTokens
    {
        try await tokens(by: [("grant_type", "refresh_token"), ("refresh_token", token)], at: document)
    }

    /// Starts a device sign-in (RFC 8628 §3.1).
    package func device(at document: ProviderDocument) async throws(SignInError) -> DeviceGrant {
        guard let endpoint = try document.url(of: .deviceAuthorization) else { throw .notOffered(.device) }
        // Keycloak requires PKCE here too if the client is set to require it.
        let verifier = document.supportsPKCE ? CodeGrant.randomSecret() : nil
        var form: [(name: String, value: String)] = [("scope", document.scope(for: provider))]
        if let verifier { form += CodeGrant.challenge(for: verifier) }
        let response = try await call(endpoint, form, document, retryingAfter: ["invalid_client", "invalid_request"])
        return try DeviceGrant(response, verifier: verifier)
    }

    /// Revokes a refresh token (RFC 7009). The provider reports no error for a token that it no longer knows. Does
    /// nothing if the provider has no revocation endpoint.
    /// - Returns: False if the provider has no such endpoint.
    @discardableResult
    package func revoke(refreshToken: String, at document: ProviderDocument) async throws(SignInError) -> Bool {
        guard let endpoint = try document.url(of: .revocation) else { return false }
        _ = try await call(endpoint, [("token", refreshToken), ("token_type_hint", "refresh_token")], document)
        return true
    }

    /// Metadata lists the authentication methods of the provider, but a client or an endpoint may accept only one of them.
    /// After one of the given errors, the request is therefore repeated with the secret in the form.
    private func call(
        _ url: WebURL, _ form: [(name: String, value: String)], _ document: ProviderDocument,
        retryingAfter codes: Set<String> = ["invalid_client"]
    ) async throws(SignInError) -> JSON {
        let usesBasic = secret != nil && document.takesBasic
        do throws(SignInError) {
            return try await post(form, to: url, usingBasic: usesBasic)
        } catch {
            guard usesBasic, document.takesSecretInForm, case .refused(let code, _) = error, codes.contains(code)
            else { throw error }
        }
        return try await post(form, to: url, usingBasic: false)
    }

    private func post(_ form: [(name: String, value: String)], to url: WebURL, usingBasic: Bool)
        async throws(SignInError) -> JSON
    {
        var form = form
        var fields = HTTPFields()
        if let secret, usingBasic {
            // RFC 6749 §2.3.1: the ID and the secret are each encoded before they are joined.
            let credentials = "\(PercentEncoding.encode(provider.clientID)):\(PercentEncoding.encode(secret))"
            fields[.authorization] = "Basic " + Base64.encode(Array(credentials.utf8))
        } else {
            form.append(("client_id", provider.clientID))
            if let secret { form.append(("client_secret", secret)) }
        }
        let response: ClientResponse
        do throws(WebClientError) {
            response = try await web.post(form, to: url, fields: fields)
        } catch {
            throw .server(error)
        }
        return try Self.body(of: response)
    }

    /// Returns the body of a successful response, which is null if it is not JSON. Throws for any other response.
    private static func body(of response: ClientResponse) throws(SignInError) -> JSON {
        let body = (try? JSON(parsing: response.body)) ?? .null
        let errorCode = body["error"]?.stringValue ?? ""
        // Rate limiters and gateways use error codes of their own.
        let isBusy = [429, 502, 503, 504].contains(response.status.code)
        if isBusy, errorCode != "slow_down" {
            let retryAfterSeconds = response.fields[.retryAfter].flatMap { Int64($0) }
            throw .busy(status: response.status.code, retryAfterSeconds: retryAfterSeconds)
        }
        // Some providers send errors (RFC 6749 §5.2) with status 200.
        guard errorCode.isEmpty else { throw .refused(code: errorCode, words: body["error_description"]?.stringValue) }
        guard response.status == .ok else { throw .server(.status(response.status.code)) }
        return body
    }
}
