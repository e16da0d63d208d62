import Bodies
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Notation
import SignIn

/// Renews a sign-in without user interaction: refreshes the provider's tokens and exchanges the ID token for a cluster
/// token.
extension Remote {
    /// Returns the token to send, after renewing it if necessary.
    func bearer(of login: SignedIn) async throws(CommandFailure) -> String {
        guard !login.isGood(at: WallClock.nowSeconds()) else { return login.token }
        let store = LoginStore()
        return try await store.locked { () async throws(CommandFailure) in
            // Another command may have renewed or removed the sign-in while this one waited for the lock.
            guard let current = try store.login(at: login.place) else {
                throw Self.signInAgain(login.provider, "you have signed out")
            }
            let now = WallClock.nowSeconds()
            guard !current.isGood(at: now) else { return current.token }
            do throws(CommandFailure) {
                return try await renewed(current, in: store).token
            } catch {
                // If renewal fails, use the current token as long as it has not expired and the sign-in is still
                // stored.
                guard current.endsAt > WallClock.nowSeconds(), try store.login(at: login.place) != nil else {
                    throw error
                }
                return current.token
            }
        }
    }

    private func renewed(_ login: SignedIn, in store: LoginStore) async throws(CommandFailure) -> SignedIn {
        guard let refreshToken = login.refreshToken else {
            throw Self.signInAgain(login.provider, "your sign-in has expired")
        }
        var renewed = login
        let tokens = try await ProviderSession.with(login.provider, secret: login.secret) {
            (client) async throws(SignInError) in
            try await client.tokens(refreshing: refreshToken, at: try await client.document())
        }
        if let next = tokens.refreshToken {
            // Store the new refresh token immediately, because the previous one is used up.
            renewed.refreshToken = next
            try store.put(renewed)
        }
        guard let idToken = tokens.idToken else {
            throw Self.signInAgain(
                login.provider,
                "your sign-in has expired, and the provider did not return an id_token when it was refreshed")
        }
        try ProviderSession.speaking(of: login.provider) { () throws(SignInError) in
            try IDToken.check(idToken, from: login.provider)
        }
        let asked = WallClock.nowSeconds()
        let response = try await requestExchange(idToken, more: login.historyForm)
        if Self.oauthError(in: response)?.error == "invalid_grant" {
            try store.remove(renewed)
            throw .refused(
                "your sign-in as \(Table.printable(login.user)) was revoked, so sign in again with `credence login \(ShellWord.quoted(login.provider.name))`"
            )
        }
        let granted = try grant(in: response, for: idToken, of: login.provider, askedAt: asked)
        renewed.token = granted.token
        renewed.endsAt = granted.endsAt
        try store.put(renewed)
        return renewed
    }

    // MARK: - Rejection by the cluster

    /// Removes a sign-in whose token was revoked, so that automatic renewal does not undo the revocation.
    func forgetLogin(_ sent: ClientRequest, refusedBy response: ClientResponse) async throws(CommandFailure) {
        guard token == nil, let login, Self.isRevoked(response.fields[.wwwAuthenticate] ?? "") else { return }
        let store = LoginStore()
        try await store.locked { () throws(CommandFailure) in
            // The user may have signed in again in the meantime.
            guard let current = try store.login(at: login.place),
                sent.fields[.authorization] == "Bearer \(current.token)"
            else { return }
            try store.remove(current)
        }
    }

    /// The cluster does not disclose that a token is revoked. Any `invalid_token` that is not caused by the token's
    /// validity period is therefore treated as a revocation.
    private static func isRevoked(_ challenge: String) -> Bool {
        challenge.contains("error=\"invalid_token\"") && !challenge.contains("expired")
            && !challenge.contains("not_yet_valid")
    }

    static func afterRefusal(of login: SignedIn, _ challenge: String) -> String {
        // A token that could not be renewed is used until its last second, and may expire in transit.
        if isRevoked(challenge) || challenge.contains("expired") {
            return
                "; your sign-in as \(Table.printable(login.user)) \(isRevoked(challenge) ? "was revoked" : "has expired"), so sign in again with `credence login \(ShellWord.quoted(login.provider.name))`"
        }
        return "; you are signed in as \(Table.printable(login.user)) (run `credence logout` to use other credentials)"
    }

    static func signInAgain(_ provider: SignInProvider, _ reason: String) -> CommandFailure {
        .refused(
            "\(reason); sign in again with `credence login \(ShellWord.quoted(provider.name))`, or run `credence logout` to use other credentials"
        )
    }

    // MARK: - Requests to the cluster

    /// The same remote with a different token, or with none.
    func speaking(as token: String?) -> Remote { Remote(name: name, endpoint: endpoint, others: others, token: token) }

    private func post(_ target: String, form: [(name: String, value: String)]) async throws(CommandFailure)
        -> ClientResponse
    {
        let fields: HTTPFields = [.userAgent: "credence", .contentType: "application/x-www-form-urlencoded"]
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

    struct Granted {
        let token: String
        let endsAt: Int64
        let scopes: [String]
    }

    /// Exchanges the provider's ID token for a cluster token (RFC 8693).
    func exchange(_ idToken: String, of provider: SignInProvider) async throws(CommandFailure) -> Granted {
        let asked = WallClock.nowSeconds()
        return try grant(in: try await requestExchange(idToken, more: []), for: idToken, of: provider, askedAt: asked)
    }

    private func requestExchange(_ idToken: String, more: [(name: String, value: String)]) async throws(CommandFailure)
        -> ClientResponse
    {
        let form: [(name: String, value: String)] = [
            ("grant_type", OAuthName.tokenExchange), ("subject_token", idToken),
            ("subject_token_type", OAuthName.idTokenType),
        ]
        return try await speaking(as: nil).post("/oauth2/token", form: form + more)
    }

    private func grant(
        in response: ClientResponse, for idToken: String, of provider: SignInProvider, askedAt asked: Int64
    ) throws(CommandFailure) -> Granted {
        guard response.status == .ok, let answer = try? Body<OAuthTokenFields>(response: JSON(trusting: response.body))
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
            token: answer.accessToken, endsAt: asked + answer.expiresIn,
            scopes: answer.scope.split(separator: " ").map(String.init))
    }

    static func oauthError(in response: ClientResponse) -> Body<OAuthErrorFields>? {
        try? Body(response: JSON(trusting: response.body))
    }
}
