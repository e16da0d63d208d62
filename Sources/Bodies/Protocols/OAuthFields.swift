package import JOSE
import Tokens

/// The grant types and token types of the token endpoint.
package enum OAuthName {
    package static let clientCredentials: String = "client_credentials"
    package static let tokenExchange: String = "urn:ietf:params:oauth:grant-type:token-exchange"
    package static let assertionType: String = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"
    package static let accessTokenType: String = "urn:ietf:params:oauth:token-type:access_token"
    package static let jwtType: String = "urn:ietf:params:oauth:token-type:jwt"
    /// The token that a user gets from an identity provider. The endpoint accepts this type, but never issues it.
    package static let idTokenType: String = "urn:ietf:params:oauth:token-type:id_token"
}

package struct OAuthTokenRequestFields: Fields {
    package let grantType = Field(
        "grant_type", .string, "\(OAuthName.clientCredentials) or \(OAuthName.tokenExchange).")
    package let clientID = OptionalField(
        "client_id", .string,
        "ID of a client with a secret, or the fingerprint of the client certificate (optional for certificate clients)."
    )
    package let clientSecret = OptionalField(
        "client_secret", .string, "Client secret, unless it is sent with Authorization: Basic.")
    package let clientAssertionType = OptionalField(
        "client_assertion_type", .string, "\(OAuthName.assertionType). Omit it when the client authenticates with mTLS."
    )
    package let clientAssertion = OptionalField(
        "client_assertion", .string,
        "A JWT signed with the certificate's key. iss and sub are the certificate's fingerprint, aud is the issuer or the request URL, and iat and exp are set. Each assertion is valid for one request within \(ClientAssertion.usableSecondsMax) s."
    )
    package let scope = OptionalField(
        "scope", .string,
        "Scopes, separated by spaces. Default for client_credentials: read, or all of the client's scopes if it has a secret. Default for an exchange: all of the token's scopes that the client may have."
    )
    package let audience = OptionalField("audience", .string, "Audience (aud) of the token. May be repeated.")
    package let expiresIn = OptionalField(
        "expires_in", .string, "Lifetime in seconds. It can only shorten the token's default lifetime.")
    package let resource = OptionalField("resource", .string, "Alias of audience (RFC 8707).")
    package let certificateBound = OptionalField(
        "certificate_bound", .string, "Set to true to bind the token to the client certificate (RFC 8705 §3).")
    package let subjectToken = OptionalField(
        "subject_token", .string,
        "The token to exchange. A token from a trusted external issuer needs no other client authentication.")
    package let subjectTokenType = OptionalField(
        "subject_token_type", .string,
        "\(OAuthName.accessTokenType), \(OAuthName.jwtType), or \(OAuthName.idTokenType).")
    package let signedInAt = OptionalField(
        "signed_in_at", .string,
        "For a refreshed ID token: the Unix time of the original sign-in. A later revocation of the subject rejects the exchange."
    )
    package let previousTokenID = OptionalField(
        "previous_token_id", .string,
        "With signed_in_at: the ID of the token being renewed. If it is revoked, the exchange is rejected.")
    package let requestedTokenType = OptionalField(
        "requested_token_type", .string,
        "An access token or JWT type, as for subject_token_type. Use \(OAuthName.jwtType) for applications that accept only typ JWT."
    )
    /// Declared only so that the token endpoint can reject it.
    package let actorToken = OptionalField("actor_token", .string, isDocumented: false)

    package init() {}
}

package struct OAuthTokenFields: Fields {
    package static let summary: String = "An access token (RFC 6749, section 5.1)."

    package let accessToken = Field("access_token", .string)
    package let tokenType = Field("token_type", .string)
    package let expiresIn = Field("expires_in", .integer)
    package let scope = Field("scope", .string)
    package let issuedTokenType = OptionalField("issued_token_type", .string, "Present after a token exchange.")

    package init() {}
}

package struct OAuthErrorFields: Fields {
    package static let summary: String = "An error in the format of RFC 6749, section 5.2."

    package let error = Field("error", .string, "A machine-readable code.")
    package let errorDescription = OptionalField("error_description", .string)

    package init() {}
}

package struct OAuthRevocationRequestFields: Fields {
    package let token = Field("token", .string, "The token.")
    package let tokenTypeHint = OptionalField(
        "token_type_hint", .string, "Ignored, because there is only one token type.")

    package init() {}
}

package struct IntrospectionRequestFields: Fields {
    package let common = Included<OAuthRevocationRequestFields>()
    package let claims = OptionalField(
        "claims", .string,
        "Names of up to \(RequestLimits.claimsMax) claims to return in the claims field, separated by spaces.")

    package init() {}
}

package struct IntrospectionFields: Fields {
    package static let summary: String =
        "The result of an introspection (RFC 7662). An inactive token has only the field active."

    package let active = Field("active", .boolean)
    package let tokenType = OptionalField("token_type", .string)
    package let scope = OptionalField("scope", .string)
    package let sub = OptionalField("sub", .string)
    package let username = OptionalField("username", .string, "The same value as sub.")
    package let jti = OptionalField("jti", .string)
    package let exp = OptionalField("exp", .integer)
    package let expiresIn = OptionalField("expires_in", .integer, "Seconds until exp, rounded down.")
    package let clientID = OptionalField("client_id", .string)
    package let iss = OptionalField("iss", .string)
    package let iat = OptionalField("iat", .integer)
    package let nbf = OptionalField("nbf", .integer)
    package let aud = OptionalField("aud", .any.documented(as: .either([.string, .strings])))
    package let projects = OptionalField("projects", .strings)
    package let cnf = OptionalField("cnf", .any.documented(as: .anyObject))
    package let claims = OptionalField("claims", .anyObject, "The claims that the request named.")

    package init() {}
}

package struct AuthorizationServerMetadataFields: Fields {
    package static let summary: String = "The server metadata of RFC 8414 and OpenID Connect Discovery."

    package let issuer = Field("issuer", .string)
    package let jwksURI = Field("jwks_uri", .string)
    package let introspectionEndpoint = Field("introspection_endpoint", .string)
    package let introspectionEndpointAuthMethodsSupported = Field(
        "introspection_endpoint_auth_methods_supported", .strings)
    package let revocationEndpoint = Field("revocation_endpoint", .string)
    package let revocationEndpointAuthMethodsSupported = Field("revocation_endpoint_auth_methods_supported", .strings)
    package let scopesSupported = Field("scopes_supported", .strings)
    package let authorizationEndpoint = Field("authorization_endpoint", .string)
    package let responseTypesSupported = Field("response_types_supported", .strings)
    package let subjectTypesSupported = Field("subject_types_supported", .strings)
    package let tokenEndpoint = Field("token_endpoint", .string)
    package let grantTypesSupported = Field("grant_types_supported", .strings)
    package let tokenEndpointAuthMethodsSupported = Field("token_endpoint_auth_methods_supported", .strings)
    package let tokenEndpointAuthSigningAlgValuesSupported = Field(
        "token_endpoint_auth_signing_alg_values_supported", .strings)
    package let revocationEndpointAuthSigningAlgValuesSupported = Field(
        "revocation_endpoint_auth_signing_alg_values_supported", .strings)
    package let tlsClientCertificateBoundAccessTokens = Field("tls_client_certificate_bound_access_tokens", .boolean)
    package let idTokenSigningAlgValuesSupported = Field("id_token_signing_alg_values_supported", .strings)

    package init() {}
}

package struct LogoutRequestFields: Fields {
    package let logoutToken = Field("logout_token", .string, "Logout token (a JWT) signed by the provider.")

    package init() {}
}
