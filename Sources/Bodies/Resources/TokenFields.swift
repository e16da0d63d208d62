package import JOSE
import Tokens
import TrustStore

package struct TokenFields: Fields {
    package static let summary: String = "The record of a stored token. It does not contain the JWT or the API key."
    static let blockedBySummary: String =
        "Present if the credential is rejected now, but can work again. It is the reason, such as role_changed."

    package let id = Field("id", .string)
    package let name = Field("name", .string)
    package let subject = Field("subject", .string)
    package let scopes = Field("scopes", .strings)
    package let keyID = Field("key_id", .string, "The signing key. It is empty for an API key.")
    package let createdAt = Field("created_at", .time)
    package let createdBy = Field("created_by", .string)
    package let createdByName = NullableField(
        "created_by_name", .string, "The name of the certificate in created_by, or the address of that person.")
    package let expiresAt = Field(
        "expires_at", .time, "For an API key that does not expire, this is the end of the year 9999.")
    package let revoked = Field("revoked", .boolean, absent: false)
    package let status = OptionalField(
        "status", .values(TokenStatus.self), "Members accept the token only while it is active.")
    package let blockedBy = OptionalField("blocked_by", .string, TokenFields.blockedBySummary)
    package let role = NullableField(
        "role", .string, "The role through which the token was issued, while that role exists.")
    package let audience = NullableField(
        "audience", .strings, "Null if a version before 0.4.0 issued the token and did not store its audience.",
        mayBeOmitted: true)
    package let use = Included<LastUseFields>()
    package let key = Included<StoredAPIKeyFields>()

    package init() {}
}

package struct NewTokenFields: Fields {
    package let subject = Field("subject", .string(max: MintRequest.subjectBytesMax), "Subject (sub) of the token.")
    package let scopes = Field(
        "scopes", .strings(max: MintRequest.scopesCountMax, each: MintRequest.scopeBytesMax),
        "Scopes of the token: read, write, sign, admin (each includes the preceding ones), or any application scopes.")
    package let audience = Field(
        "audience", .strings(max: MintRequest.audiencesCountMax, each: MintRequest.audienceBytesMax).orOne,
        "Audience (aud) of the token: one name or several.", absent: [])
    package let expiresIn = OptionalField("expires_in", .integer, "Seconds.")
    package let notBefore = OptionalField(
        "not_before", .integer, "Unix time in seconds before which the token is not valid.")
    package let algorithm = OptionalField(
        "algorithm", .values(JWSAlgorithm.self),
        "Signing algorithm: \(SigningKeyAlgorithm.namesText). Default: the setting token_algorithm.")
    package let type = OptionalField(
        "type", .values(MintRequest.TokenType.allCases.map(\.rawValue), "must be JWT or at+jwt"),
        "The token's typ header: JWT (default), or at+jwt (RFC 9068) for applications that require it.")
    package let claims = OptionalField("claims", .anyObject, "Additional claims.")
    package let name = OptionalField(
        "name", .string(max: MintRequest.nameBytesMax), "Name under which the token is listed at /1.0/tokens.")
    package let certificateFingerprint = OptionalField(
        "certificate_fingerprint", .string,
        "Bind the token to the client certificate with this fingerprint (hexadecimal SHA-256 of the DER).")
    package let apiKey = OptionalField(
        "api_key", .boolean, "Issue an API key instead of a JWT. It needs an audience, and does not expire by default.")
    package let prefix = OptionalField("prefix", .string, "Prefix of the API key. Default: crd.")
    package let metadata = OptionalField(
        "metadata", .anyObject, "Up to 1 KiB of JSON that is returned as the API key's claim metadata.")
    package let expiresAt = OptionalField("expires_at", .time, "The expiry time of the API key, instead of expires_in.")
    package let wait = OptionalField("wait", .wait, "When to respond. Default for an API key: everywhere.")

    package init() {}
}

package struct IssuedTokenFields: Fields {
    package static let summary: String = "A newly issued token."

    package let token = Field("token", .string, "The JWT or the API key. It is returned only once.")
    package let id = Field("id", .string, "The token ID (jti).")
    package let keyID = Field("key_id", .string)
    package let expiresAt = Field("expires_at", .time)
    package let rotation = Included<RotationResultFields>()

    package init() {}
}

/// The request to verify or explain a token.
package struct TokenCheckFields: Fields {
    package static let projectSummary: String =
        "Required project. The token must have it, or come from an unrestricted certificate."

    package let token = Field("token", .string(max: RequestLimits.tokenBytesMax), "The token to check.")
    package let scope = OptionalField("scope", .string(min: 1), "Required scopes, separated by spaces.")
    package let audience = OptionalField(
        "audience", .string(min: 1),
        "Required audience (aud), or ** for any. Without it, verification rejects a token for a service.")
    package let project = OptionalField("project", .string(min: 1), Self.projectSummary)

    package init() {}
}

package struct TokenExplanationRequestFields: Fields {
    package let check = Included<TokenCheckFields>()
    package let acceptID = Field(
        "accept_id", .boolean,
        "Allow the ID, name or hash of a stored token in token. The result then does not show that the caller has the secret.",
        absent: false)

    package init() {}
}

package struct TokenVerificationFields: Fields {
    package static let summary: String =
        "Whether a token is valid. The fields that describe the token are present if it is valid, and may be present if it is not."

    package let valid = Field("valid", .boolean)
    package let reason = OptionalField(
        "reason", .string, "The rejection reason, if valid is false. Treat an unknown reason as a rejection.")
    package let method = OptionalField("method", .string)
    package let subject = OptionalField("subject", .string)
    package let scopes = OptionalField("scopes", .strings)
    package let claims = OptionalField("claims", .anyObject)
    package let tokenID = OptionalField("token_id", .string)
    package let keyID = OptionalField("key_id", .string)
    package let projects = OptionalField("projects", .strings)
    package let expiresAt = NullableField("expires_at", .time, mayBeOmitted: true)
    package let index = Field("index", .integer, "The log index of the state that was used.")
    package let ageMs = NullableField(
        "age_ms", .integer, "Milliseconds since that state was confirmed to be up to date.")
    package let warning = OptionalField(
        "warning", .string, "member_stale, if the member accepted the token based on stale state.")

    package init() {}
}

/// The name and subject of a stored token, for responses that would otherwise show only its ID.
package struct TokenLabelFields: Fields {
    package let tokenName = OptionalField("token_name", .string, "The name of the token, if it is stored.")
    package let tokenSubject = OptionalField("token_subject", .string, "The subject of the token, if it is stored.")

    package init() {}
}
