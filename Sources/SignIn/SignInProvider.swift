import Bodies
package import JOSE

/// An identity provider at which users sign in, as `GET /1.0/providers` describes it. It contains no secret.
package struct SignInProvider: Equatable, Sendable {
    private static let scopesMax = 128
    /// The limit for all CA certificates together, in PEM format.
    private static let authoritiesBytesMax = 256 << 10

    package let name: String
    /// Exactly as it appears in the `iss` claim.
    package let issuer: String
    package let clientID: String
    package let scopes: [String]
    /// The provider's CA certificates in PEM format. Nil to use the system CAs.
    package let authorities: String?
    /// Nil for the standard location under `issuer`.
    package let discoveryURL: String?
    /// Whether an administrator chose the scopes. They are then requested even if the provider does not list them.
    package let hasExactScopes: Bool

    package init(
        name: String, issuer: String, clientID: String, scopes: [String], authorities: String? = nil,
        discoveryURL: String? = nil, hasExactScopes: Bool = false
    ) {
        self.discoveryURL = discoveryURL
        self.hasExactScopes = hasExactScopes
        self.name = name
        self.issuer = issuer
        self.clientID = clientID
        self.scopes = scopes
        self.authorities = authorities
    }

    /// Ignores unknown fields, which newer members may send.
    package init(json: JSON) throws(JSONFieldError) {
        var reader = try JSONObjectReader(json)
        self.init(
            name: try reader.string("name", min: 1), issuer: try reader.string("issuer", min: 1),
            clientID: try reader.string("client_id", min: 1),
            scopes: try reader.optionalStrings("scopes", max: Self.scopesMax) ?? ["openid"],
            authorities: try reader.optionalString("ca", max: Self.authoritiesBytesMax),
            discoveryURL: try reader.optionalString("discovery_url"),
            hasExactScopes: reader.optionalValue("exact_scopes")?.boolValue ?? false)
        try reader.finish(unknown: .ignore)
    }

    package var json: JSON {
        Body<SignInProviderFields> {
            $0.name = name
            $0.issuer = issuer
            $0.clientID = clientID
            $0.scopes = scopes
            $0.ca = authorities
            $0.discoveryURL = discoveryURL
            if hasExactScopes { $0.exactScopes = true }
        }.json
    }
}
