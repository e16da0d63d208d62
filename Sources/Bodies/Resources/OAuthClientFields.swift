package import JOSE
import Tokens
import TrustStore

package struct OAuthClientFields: Fields {
    package static let summary: String = "An OAuth client that authenticates with a secret."

    package let clientID = Field("client_id", .string)
    package let name = Field("name", .string)
    package let scopes = Field("scopes", .strings)
    package let secretSince = Field("secret_since", .time)
    package let createdAt = Field("created_at", .time)
    package let createdBy = Field("created_by", .string)
    package let formerSecretUntil = OptionalField(
        "former_secret_until", .time, "The time until which a previous secret is valid.")
    package let previousSecrets = OptionalField("previous_secrets", .objects(PreviousSecretFields.self))
    package let use = Included<ClientUseFields>()
    package let audiences = OptionalField("audiences", .strings, "Patterns for the audiences of its tokens.")
    package let exchangeFrom = OptionalField("exchange_from", .strings)
    package let format = Included<ClientTokenFormatFields>()
    package let role = OptionalField("role", .string, "The role through which the client was created.")
    package let createdByName = OptionalField("created_by_name", .string)
    package let blockedBy = OptionalField("blocked_by", .string, TokenFields.blockedBySummary)
    package let propagation = Included<ChangeEffectFields>()

    package init() {}
}

package struct NewOAuthClientFields: Fields {
    package let name = Field("name", .text, "Unique display name.")
    package let clientID = OptionalField(
        "client_id", .string(max: StateLimits.textBytesMax).checked(OAuthClientID.flaw),
        "ID of the client and subject of its tokens, such as shop/checkout. Default: a random ID, or the name if a role creates the client."
    )
    package let scopes = Field(
        "scopes", .strings(max: StateLimits.scopesMax, each: StateLimits.scopeBytesMax).checked(flaw(inClientScopes:)),
        "Scopes that the client's tokens may have. read allows introspection, and admin allows administration."
    )
    package let limits = Included<ClientAudienceFields>()
    package let format = Included<ClientTokenFormatFields>()

    package init() {}
}

package struct OAuthClientChangeFields: Fields {
    package let name = OptionalField("name", .text, "Display name.")
    package let scopes = OptionalField(
        "scopes", .strings(max: StateLimits.scopesMax).checked(flaw(inClientScopes:)),
        "Scopes that the client's tokens may have.")
    package let limits = Included<ClientAudienceFields>()
    package let format = Included<ClientTokenFormatFields>()

    package init() {}
}

/// In an update, an empty list removes the stored one.
package struct ClientAudienceFields: Fields {
    package let audiences = OptionalField(
        "audiences", .patterns,
        "Patterns for the audiences of the client's tokens, as for roles, or @cluster. Required unless the client has the admin scope or a role, which imply @cluster."
    )
    package let exchangeFrom = OptionalField(
        "exchange_from", .patterns,
        "Patterns for the audiences of the tokens that the client may exchange for one of its own audiences.")

    package init() {}
}

/// A response omits the fields that have their default value.
package struct ClientTokenFormatFields: Fields {
    package let claims = OptionalField(
        "claims", .anyObject.checked { ClientClaims($0).flaw },
        "Fixed claims of the tokens from the client credentials grant, up to 2 KiB. An update replaces all of them.")
    package let tokenType = OptionalField(
        "token_type", .values(ClientTokenType.self),
        "The typ header of the client's tokens, unless a request has requested_token_type. Default: at+jwt.")

    package init() {}
}

package struct ClientSecretRotationFields: Fields {
    package let overlapSeconds = Field(
        "overlap_seconds", .duration, "Seconds for which the previous secret remains valid. Default: 0.", absent: 0)

    package init() {}
}

package struct OAuthClientSecretFields: Fields {
    package static let summary: String = "The credentials of an OAuth client. The secret is returned only once."

    package let clientID = Field("client_id", .string)
    package let clientSecret = Field("client_secret", .string)
    package let rotation = Included<RotationResultFields>()

    package init() {}
}

/// The minter has the same rule, so a client with other scopes could never get a token.
private func flaw(inClientScopes scopes: [String]) -> String? {
    let areValid: Bool = scopes.allSatisfy { ScopeToken.isValid($0) && $0.utf8.count <= StateLimits.scopeBytesMax }
    let areUnique: Bool = Set(scopes).count == scopes.count
    if areValid && areUnique { return nil }
    return
        "must contain unique scope names of 1 to \(StateLimits.scopeBytesMax) printable ASCII characters, without spaces, quotes or backslashes"
}
