import Bodies
import EventLoop
import HTTP
import HTTPTypes
import Notation
import SignIn

/// Renews a sign-in without user interaction: refreshes the provider's tokens and exchanges the ID token for a cluster
/// token.
extension Remote {
    /// Returns the token to send, after renewing it if necessary.
    func bearer(of login: SignedIn) async throws(CommandFailure) -> String {
        guard login.needsRenewal(at: WallClock.nowSeconds()) else { return login.token }
        let store = LoginStore()
        return try await store.locked { () async throws(CommandFailure) in
            // Another command may have renewed or removed the sign-in while this one waited for the lock.
            guard let current = try store.login(at: login.place) else {
                throw Self.signInAgain(login.provider, "you have signed out")
            }
            let now = WallClock.nowSeconds()
            guard current.needsRenewal(at: now) else { return current.token }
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

    /// Renews the sign-in and stores it. If the cluster reports a revocation, it removes the sign-in and throws. The
    /// caller must hold the lock.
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
        try ProviderSession.convertingErrors(of: login.provider) { () throws(SignInError) in
            try IDToken.check(idToken, from: login.provider)
        }
        let requestedAt = WallClock.nowSeconds()
        let response = try await requestExchange(idToken, more: login.historyForm)
        if Self.oauthError(in: response)?.error == "invalid_grant" {
            try store.remove(renewed)
            throw .refused(Self.endedMessage(of: login, "was revoked"))
        }
        let granted = try grant(in: response, for: idToken, of: login.provider, requestedAt: requestedAt)
        renewed.token = granted.token
        renewed.endsAt = granted.endsAt
        try store.put(renewed)
        return renewed
    }

    // MARK: - Rejection by the cluster

    /// Removes a sign-in whose token was revoked, so that automatic renewal does not undo the revocation.
    func forgetLogin(_ sent: ClientRequest, refusedBy response: ClientResponse) async throws(CommandFailure) {
        // An explicit token takes precedence, so the rejection then says nothing about the sign-in.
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

    /// The advice to append to the message about a rejected sign-in.
    static func afterRefusal(of login: SignedIn, _ challenge: String) -> String {
        if isRevoked(challenge) { return "; " + endedMessage(of: login, "was revoked") }
        // A token that could not be renewed is used until its last second, and may expire in transit.
        if challenge.contains("expired") { return "; " + endedMessage(of: login, "has expired") }
        return "; you are signed in as \(Table.printable(login.user)) (run `credence logout` to use other credentials)"
    }

    private static func endedMessage(of login: SignedIn, _ predicate: String) -> String {
        "your sign-in as \(Table.printable(login.user)) \(predicate), so sign in again with `credence login \(ShellWord.quoted(login.provider.name))`"
    }

    static func signInAgain(_ provider: SignInProvider, _ reason: String) -> CommandFailure {
        .refused(
            "\(reason); sign in again with `credence login \(ShellWord.quoted(provider.name))`, or run `credence logout` to use other credentials"
        )
    }
}
