import JOSE
import TrustStore

package struct RevocationFields: Fields {
    package static let summary: String = "A revocation. Its kind determines which optional fields are present."

    package let id = Field("id", .string)
    package let kind = Field(
        "kind",
        .values([
            "token", "descendants", "subject", "certificate", "key", "everything", "issuer", "session",
            "former_certificate", "former_authority",
        ]))
    package let tokenID = OptionalField("token_id", .string)
    package let subject = OptionalField("subject", .string)
    package let certificate = OptionalField("certificate", .string)
    package let keyID = OptionalField("key_id", .string)
    package let issuer = OptionalField("issuer", .string)
    package let keepsAPIKeys = OptionalField("keeps_api_keys", .boolean, "True if before applies only to JWTs.")
    package let session = OptionalField("session", .string)
    package let since = OptionalField("since", .integer, "Unix time in seconds. Descendants issued earlier stay valid.")
    package let before = OptionalField(
        "before", .integer, "Unix time in seconds. Tokens issued in or before this second are revoked.")
    package let expiresAt = NullableField("expires_at", .time, mayBeOmitted: true)
    package let reason = NullableField("reason", .string)
    package let createdAt = Field("created_at", .time)
    package let createdBy = Field("created_by", .string)
    package let index = Field("index", .integer)
    package let label = Included<TokenLabelFields>()
    package let canBeUndone = OptionalField("can_be_undone", .boolean, "Omitted if the revocation is permanent.")
    package let certificateName = OptionalField(
        "certificate_name", .string,
        "The name of the trusted certificate or CA in certificate or subject, if there is one.")

    package init() {}
}

package struct RevocationStatusFields: Fields {
    package static let summary: String = "A revocation, and whether each member enforces it."

    package let revocation = Included<RevocationFields>()
    package let effectiveEverywhere = Field("effective_everywhere", .boolean)
    package let members = Field("members", .objects(MemberEffectFields.self))

    package init() {}
}

package struct RevocationRequestFields: Fields {
    package static let tokenIDsMax: Int = 100_000

    package let token = OptionalField(
        "token", .string(min: 1, max: JWSCompact.bytesMax), "The token to revoke. Its signature must be valid.")
    package let tokenID = OptionalField(
        "token_id", .string(min: 1), "ID of the token to revoke. For a token issued by the cluster, this is its jti.")
    package let tokenIDs = OptionalField(
        "token_ids", .strings(max: Self.tokenIDsMax, each: StateLimits.tokenIDBytesMax),
        "Up to \(Self.tokenIDsMax) token IDs to revoke. The body may then be up to 8 MiB. The list is committed in batches, and each batch takes effect when it is committed. An error reports how many IDs from the start of the list were revoked."
    )
    package let subject = OptionalField(
        "subject", .text, "Revoke all tokens of this subject issued up to now, or up to the time in before.")
    package let issuer = OptionalField(
        "issuer", .string(min: 1, max: StateLimits.issuerBytesMax),
        "Name of an external issuer. Revokes all of its tokens issued up to now, or up to the time in before.")
    package let keyID = OptionalField(
        "key_id", .string(min: 1, max: StateLimits.tokenIDBytesMax),
        "Revoke all tokens signed with this key, immediately and permanently. A client certificate's fingerprint given here is treated as certificate."
    )
    package let certificate = OptionalField(
        "certificate", .string(min: 1, max: RequestLimits.certificateBytesMax),
        "Client certificate to revoke, as a fingerprint or PEM. This covers its connections, its tokens, and tokens bound to it."
    )
    package let keepAPIKeys = Field(
        "keep_api_keys", .boolean, "With only before, revoke JWTs and keep API keys.", absent: false)
    package let before = OptionalField(
        "before", .unixSeconds,
        "Unix time in seconds, at most 600 s in the future. Revokes tokens issued in or before that second. If given alone, it applies to every token."
    )
    package let expiresAt = OptionalField(
        "expires_at", .unixSeconds,
        "With token_id or token_ids: the Unix time in seconds at which the tokens expire. Must be in the future. If omitted, the revocation is kept permanently, unless the cluster has a record of the token."
    )
    package let reason = OptionalField("reason", .text, "Free-form reason, stored in the audit log.")
    package let wait = OptionalField(
        "wait", .wait,
        "committed (default) or everywhere. With everywhere, the request waits until no member accepts the revoked credential, or until it times out, and reports the state of each member."
    )

    package init() {}
}

package struct RevocationResultFields: Fields {
    package static let summary: String = "A committed revocation."

    package let effect = Included<RevocationEffectFields>()
    package let count = OptionalField("count", .integer, "With token_ids: the number of IDs that were newly revoked.")
    package let confirmed = OptionalField("confirmed", .integer, "The number of requested tokens that are now revoked.")
    package let stored = OptionalField("stored", .integer, "The number of requested IDs that belong to stored tokens.")
    package let remainder = Included<StillWorksFields>()
    package let warnings = OptionalField("warnings", .strings)
    package let canBeUndone = OptionalField(
        "can_be_undone", .boolean, "For a revocation of all tokens, whether an administrator can undo it.")

    package init() {}
}

/// Whether every member enforces a revocation.
package struct RevocationEffectFields: Fields {
    package let id = Field("id", .string)
    package let index = Field("index", .integer, "The log index of the revocation.")
    package let effectiveEverywhere = Field(
        "effective_everywhere", .boolean, "Whether it is certain that no member accepts the credential.", absent: false)
    package let members = OptionalField("members", .objects(MemberEffectFields.self), "Present with wait=everywhere.")

    package init() {}
}

package struct MemberEffectFields: Fields {
    package static let summary: String = "Whether one member enforces a revocation."

    package let name = Field("name", .string)
    /// With `stale`, the staleness bound has passed, so the member either has the change or rejects all tokens. With
    /// `waiting`, the bound has not passed yet. With `unknown`, the member may still accept the credential.
    package let reason = Field("reason", .values(["applied", "stale", "unknown", "waiting"]))
    package let afterMs = NullableField(
        "after_ms", .integer, "Milliseconds that the member took to apply the revocation.", mayBeOmitted: true)

    package init() {}
}

/// Whether every member enforces a change.
package struct ChangeEffectFields: Fields {
    package let effectiveEverywhere = OptionalField(
        "effective_everywhere", .boolean,
        "In the response to a change, whether it is certain that every member enforces it.")
    package let members = OptionalField(
        "members", .objects(MemberEffectFields.self), "Present if the response to a change waited for the members.")

    package init() {}
}

package struct WithdrawalResultFields: Fields {
    package static let summary: String = "The result of undoing a revocation."

    package let undone = OptionalField("undone", .object(RevocationFields.self))
    package let warnings = OptionalField("warnings", .strings, "What stays revoked or suspended, and why.")
    package let effect = Included<ChangeEffectFields>()

    package init() {}
}
