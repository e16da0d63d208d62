import Crypto
package import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Notation

/// What a provider gives to whoever has signed in.
package struct ProviderTokens: Sendable {
    /// Of some providers only the first answer has one.
    package let idToken: String?
    /// Gets new ones without asking the person; nil where the provider gives none.
    package let refreshToken: String?

    package func requireIDToken() throws(SignInError) -> String {
        guard let idToken else { throw .unusableAnswer(lacking: "id_token") }
        return idToken
    }
}

/// Speaks with one identity provider for somebody who signs in there.
package struct ProviderClient: Sendable {
    package let provider: SignInProvider
    private let web: WebClient
    /// Most clients of people have none.
    private let secret: String?

    /// - Parameter now: Unix seconds.
    package init(_ provider: SignInProvider, secret: String?, on loop: EventLoop, now: @escaping @Sendable () -> Int64)
        throws(SignInError)
    {
        self.provider = provider
        self.secret = secret
        do throws(CryptoError) {
            web = WebClient(loop: loop, anchors: try Self.anchors(of: provider), now: now)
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

    package func document() async throws(SignInError) -> ProviderDocument {
        let location = try ProviderDocument.location(of: provider.issuer)
        let bytes: [UInt8]
        do throws(WebClientError) { bytes = try await web.get(location) } catch { throw .server(error) }
        return try ProviderDocument(bytes, of: provider.issuer)
    }

    /// By a code, a device's code or a refresh token: whatever `form` says.
    package func tokens(by form: [(name: String, value: String)], at document: ProviderDocument)
        async throws(SignInError) -> ProviderTokens
    {
        let answer = try await ask(document.token, form, document)
        return ProviderTokens(
            idToken: answer["id_token"]?.stringValue, refreshToken: answer["refresh_token"]?.stringValue)
    }

    package func tokens(refreshing token: String, at document: ProviderDocument) async throws(SignInError)
        -> ProviderTokens
    {
        try await tokens(by: [("grant_type", "refresh_token"), ("refresh_token", token)], at: document)
    }

    package func device(at document: ProviderDocument) async throws(SignInError) -> DeviceGrant {
        guard let endpoint = document.deviceAuthorization else { throw .notOffered(.device) }
        return try DeviceGrant(try await ask(endpoint, [("scope", document.scope(for: provider))], document))
    }

    /// RFC 7009. Nothing is said of one that the provider does not know any more.
    package func revoke(refreshToken: String, at document: ProviderDocument) async throws(SignInError) {
        guard let endpoint = document.revocation else { return }
        _ = try await ask(endpoint, [("token", refreshToken), ("token_type_hint", "refresh_token")], document)
    }

    /// The object of an answer with status 200; any other is the provider's refusal (RFC 6749 §5.2).
    private func ask(_ url: WebURL, _ form: [(name: String, value: String)], _ document: ProviderDocument)
        async throws(SignInError) -> JSON
    {
        var form = form
        var fields = HTTPFields()
        if let secret, document.takesBasic {
            // RFC 6749 §2.3.1: each of the two is encoded before they are joined.
            fields[.authorization] =
                "Basic "
                + Base64.encode(
                    Array("\(PercentEncoding.encode(provider.clientID)):\(PercentEncoding.encode(secret))".utf8))
        } else {
            form.append(("client_id", provider.clientID))
            if let secret { form.append(("client_secret", secret)) }
        }
        let response: ClientResponse
        do throws(WebClientError) { response = try await web.post(form, to: url, fields: fields) } catch {
            throw .server(error)
        }
        let answer = try? JSON(parsing: response.body)
        if response.status == .ok { return answer ?? .null }
        guard let code = answer?["error"]?.stringValue else { throw .server(.status(response.status.code)) }
        throw .refused(code: code, words: answer?["error_description"]?.stringValue)
    }
}
