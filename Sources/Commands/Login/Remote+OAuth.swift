import Bodies
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import SignIn

/// Requests to the cluster's OAuth endpoints.
extension Remote {
    /// The same remote with a different token, or with none.
    func speaking(as token: String?) -> Remote {
        var remote: Remote = self
        remote.token = token
        remote.login = nil
        remote.members.removeAll { $0.credential != .ofRemote }
        return remote
    }

    func post(_ target: String, form: [(name: String, value: String)]) async throws(CommandFailure)
        -> ClientResponse
    {
        let fields: HTTPFields = [.contentType: "application/x-www-form-urlencoded"]
        return try await send(
            ClientRequest(
                method: .post, target: target, fields: fields, body: .bytes(Array(PercentEncoding.form(form).utf8))))
    }

    /// Revokes a token, authenticating with the token itself (RFC 7009).
    package func revoke(_ token: String) async throws(CommandFailure) {
        let response = try await speaking(as: token).post("/oauth2/revoke", form: [("token", token)])
        // A 401 means that the token is already invalid, which is the goal.
        guard response.status == .ok || response.status == .unauthorized else {
            throw .refused("\(name) responded with HTTP status \(response.status.code)")
        }
    }

    /// A cluster token from an exchange.
    struct Granted {
        let token: String
        let endsAt: Int64
        let scopes: [String]
    }

    /// Exchanges the provider's ID token for a cluster token (RFC 8693).
    func exchange(_ idToken: String, of provider: SignInProvider) async throws(CommandFailure) -> Granted {
        let requestedAt = WallClock.nowSeconds()
        return try grant(
            in: try await requestExchange(idToken, more: []), for: idToken, of: provider, requestedAt: requestedAt)
    }

    func requestExchange(_ idToken: String, more: [(name: String, value: String)]) async throws(CommandFailure)
        -> ClientResponse
    {
        let form: [(name: String, value: String)] = [
            ("grant_type", OAuthName.tokenExchange), ("subject_token", idToken),
            ("subject_token_type", OAuthName.idTokenType),
        ]
        return try await speaking(as: nil).post("/oauth2/token", form: form + more)
    }

    /// Reads the response to an exchange, and throws if the cluster rejected it. The expiry counts from `requestedAt`,
    /// the local time before the request was sent.
    func grant(
        in response: ClientResponse, for idToken: String, of provider: SignInProvider, requestedAt: Int64
    ) throws(CommandFailure) -> Granted {
        guard response.status == .ok, let fields = try? Body<OAuthTokenFields>(response: JSON(trusting: response.body))
        else {
            let error = Self.oauthError(in: response)
            let person = IDToken.person(idToken).map { " as \($0)" } ?? ""
            let rejection = Table.printable("\(provider.name) signed you in\(person), but \(name) rejected the sign-in")
            guard error?.error != "invalid_client" else {
                throw .refused(
                    "\(rejection), and its version does not report why. Run `credence login --explain` to see your claims. An administrator can grant access with `credence issuer rule add`"
                )
            }
            let reason =
                error?.errorDescription ?? error?.error ?? response.status.reasonPhrase
            throw .refused("\(rejection): \(Table.printable(reason))")
        }
        return Granted(
            token: fields.accessToken, endsAt: requestedAt + fields.expiresIn,
            scopes: fields.scope.split(separator: " ").map(String.init))
    }

    static func oauthError(in response: ClientResponse) -> Body<OAuthErrorFields>? {
        try? Body(response: JSON(trusting: response.body))
    }
}
