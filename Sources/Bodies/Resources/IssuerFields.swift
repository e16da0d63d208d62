package import JOSE
import TrustStore

package struct IssuerFields: Fields {
    package static let summary: String = "A trusted external issuer."

    package let name = Field("name", .string)
    package let issuer = Field("issuer", .string)
    package let audiences = Field("audiences", .strings)
    package let clientID = NullableField("client_id", .string)
    package let ca = NullableField("ca", .string)
    package let source = Field("source", .values(["discovery", "url", "file"]), "Where the keys come from.")
    package let keysURL = NullableField("keys_url", .string)
    package let discoveryURL = NullableField("discovery_url", .string)
    package let loginScopes = NullableField("login_scopes", .strings)
    package let refreshSeconds = NullableField("refresh_seconds", .integer)
    package let keys = Field("keys", .objects(IssuerKeyFields.self))
    package let staticKeys = NullableField(
        "static_keys", .anyObject, "The keys as a JWKS, if an administrator supplied them.")
    package let skippedKeys = Field("skipped_keys", .objects(SkippedIssuerKeyFields.self), absent: [])
    package let audienceClaim = NullableField("audience_claim", .string)
    package let subjectClaim = NullableField("subject_claim", .string)
    package let rules = Field("rules", .objects(IssuerRuleFields.self))
    package let fetchedAt = NullableField("fetched_at", .time)
    package let fault = NullableField("fault", .string, "Why the last fetch of the keys failed.")
    package let faultSince = NullableField("fault_since", .time)
    package let createdAt = Field("created_at", .time)
    package let createdBy = Field("created_by", .string)
    package let propagation = Included<ChangeEffectFields>()

    package init() {}
}

package struct IssuerKeyFields: Fields {
    package static let summary: String = "A public key of an external issuer."

    package let id = NullableField("id", .string)
    package let algorithm = NullableField("algorithm", .string)

    package init() {}
}

package struct SkippedIssuerKeyFields: Fields {
    package static let summary: String = "A published key that Credence does not use."

    package let reason = Field("reason", .string)
    /// True for a key with another purpose, such as encryption. Skipping such a key is normal.
    package let otherUse = Field("other_use", .boolean)

    package init() {}
}

/// The settings that a request can give when it creates or updates an issuer. An empty value removes a setting.
package struct IssuerSettingsFields: Fields {
    package let clientID = OptionalField(
        "client_id", .string(max: StateLimits.textBytesMax),
        "OAuth client ID with which users sign in at the issuer. It is also accepted as an audience.")
    package let ca = OptionalField(
        "ca", .string(max: StateLimits.issuerAuthoritiesMax * StateLimits.blobBytesMax * 2),
        "CA certificate (PEM) for verifying the issuer's server. If empty, the system CAs are used.")
    package let discoveryURL = OptionalField(
        "discovery_url", .string(max: StateLimits.issuerBytesMax),
        "URL of the OpenID Connect discovery document. If empty, ISSUER/.well-known/openid-configuration is used.")
    package let loginScopes = OptionalField(
        "login_scopes", .scopeNames,
        "Scopes that a sign-in requests from the issuer, in addition to openid. If empty: profile, email and offline_access, if the issuer supports them."
    )
    package let audienceClaim = OptionalField(
        "audience_claim", .string(max: ClaimPath.bytesMax),
        "Claim that is checked against the audiences if a token has no aud, such as client_id. If empty, aud is required."
    )
    package let subjectClaim = OptionalField(
        "subject_claim", .string(max: ClaimPath.bytesMax),
        "Claim that is used as the subject if a token has no sub. If empty, sub is required.")
    package let keysURL = OptionalField(
        "keys_url", .string(max: StateLimits.issuerBytesMax),
        "JWKS URL, for an issuer without a discovery document. If empty, OpenID Connect discovery is used.")
    package let keys = OptionalField(
        "keys", .any.documented(as: .anyObject),
        "Public keys of an issuer that no member can reach, as a JWKS object or a string of PEM keys.")
    package let refreshSeconds = OptionalField(
        // Zero selects the default interval.
        "refresh_seconds", .integer(0...IssuerRecord.refreshRange.upperBound),
        "Interval between key fetches in seconds, 10 to 604800. Default: \(IssuerRecord.refreshSecondsDefault).")

    package init() {}
}

package struct NewIssuerFields: Fields {
    package let name = Field(
        "name",
        .string(max: StateLimits.textBytesMax).checked { IssuerName.isValid($0.lowercased()) ? nil : IssuerName.rule },
        "Name of the issuer. The subjects of its tokens are prefixed with it: NAME:SUB.")
    package let issuer = Field(
        "issuer", .string(min: 1, max: StateLimits.issuerBytesMax),
        "Issuer URL, exactly as it appears in the iss claim.")
    package let audiences = OptionalField(
        "audiences", .audiences,
        "Accepted audiences (aud). A token must have at least one. Required unless client_id is set.")
    package let settings = Included<IssuerSettingsFields>()

    package init() {}
}

package struct IssuerChangeFields: Fields {
    package let audiences = OptionalField(
        "audiences", .audiences, "Accepted audiences (aud). A token must have at least one.")
    package let rules = OptionalField(
        "rules", .array(.any, max: StateLimits.issuerRulesMax),
        "Replaces all rules in one step. Each rule has a unique name, match and scopes, and optionally projects and version."
    )
    package let settings = Included<IssuerSettingsFields>()

    package init() {}
}

package struct SignInProviderFields: Fields {
    package static let summary: String = "An identity provider at which users can sign in."

    package let name = Field("name", .string)
    package let issuer = Field("issuer", .string)
    package let clientID = Field("client_id", .string)
    package let scopes = Field("scopes", .strings)
    package let ca = OptionalField("ca", .string)
    package let discoveryURL = OptionalField("discovery_url", .string)
    /// True if an administrator chose the scopes. They are then requested even if the provider does not list them.
    package let exactScopes = OptionalField("exact_scopes", .boolean)

    package init() {}
}
