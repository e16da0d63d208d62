import HashTreeCollections
import SignIn
import TrustStore

/// Lists the identity providers at which users can sign in.
struct SignInProviderList {
    let exchange: Exchange

    /// What a token of a person is to say, and that it can be had anew without him.
    private static let scopes = ["openid", "profile", "email", "offline_access"]

    /// Where people can sign in: the issuers that the cluster trusts and that have a client id.
    var signInProviders: [SignInProvider] {
        exchange.state.issuers.values.sorted { $0.name < $1.name }.compactMap { issuer in
            issuer.clientID.map {
                SignInProvider(
                    name: issuer.name, issuer: issuer.issuer, clientID: $0,
                    scopes: issuer.loginScopes.map { ["openid"] + $0.filter { $0 != "openid" } } ?? Self.scopes,
                    authorities: issuer.authoritiesText, discoveryURL: issuer.discoveryURL,
                    hasExactScopes: issuer.loginScopes != nil)
            }
        }
    }
}
