import HashTreeCollections
import SignIn
import TrustStore

/// Lists the identity providers at which users can sign in.
struct SignInProviderList {
    let exchange: Exchange

    /// The scopes for an issuer that has none configured. They request the user's profile and a refresh token.
    private static let defaultScopes = ["openid", "profile", "email", "offline_access"]

    /// The trusted issuers that have a client ID, sorted by name.
    var signInProviders: [SignInProvider] {
        let issuers = exchange.state.issuers.values.sorted { $0.name < $1.name }
        return issuers.compactMap { issuer in
            guard let clientID = issuer.clientID else { return nil }
            return SignInProvider(
                name: issuer.name, issuer: issuer.issuer, clientID: clientID, scopes: Self.scopes(of: issuer),
                authorities: issuer.authoritiesText, discoveryURL: issuer.discoveryURL,
                hasExactScopes: issuer.loginScopes != nil)
        }
    }

    /// `openid` always comes first.
    private static func scopes(of issuer: IssuerRecord) -> [String] {
        guard let configured = issuer.loginScopes else { return defaultScopes }
        return ["openid"] + configured.filter { $0 != "openid" }
    }
}
