import JOSE
import SignIn

/// What `credence login --explain` prints. It never shows a token, a code or a secret.
enum SignInExplanation {
    static func request(to provider: SignInProvider, _ document: ProviderDocument, isByDevice: Bool) -> [String] {
        [
            "provider: \(provider.name) (\(provider.issuer))", "client ID: \(provider.clientID)",
            "flow: \(isByDevice ? "device code" : "authorization code with PKCE")",
            "requested scopes: \(document.scope(for: provider))",
        ]
    }

    /// - Parameter now: Unix seconds on this machine.
    static func response(idToken: String, hasRefreshToken: Bool, now: Int64) -> [String] {
        var lines = ["refresh token: \(hasRefreshToken ? "yes" : "no")", "ID token: \(idToken.utf8.count) bytes"]
        guard case .object(let claims)? = TokenArgument.claims(idToken) else { return lines }
        for claim in claims.members {
            var line = "  \(claim.name): \(claim.value.encodedString)"
            if ["iat", "nbf", "exp", "auth_time"].contains(claim.name), let time = claim.value.integerValue, time >= 0 {
                line += time > now ? " (in \(time - now) s)" : " (\(now - time) s ago)"
            }
            lines.append(line)
        }
        return lines
    }

    static func show(_ lines: [String]) { for line in lines { Terminal.out(Table.printable(line)) } }
}
