package import JOSE
import TrustStore

/// The fields that only the record of an API key has.
package struct StoredAPIKeyFields: Fields {
    package let apiKey = OptionalField("api_key", .boolean, "True if the token is an API key.")
    package let prefix = OptionalField("prefix", .string, "The prefix of the key. An imported secret has none.")
    package let lastFour = OptionalField(
        "last_four", .string, "The last four characters of the key, if they are known.")
    package let metadata = OptionalField("metadata", .anyObject)
    package let previousExpiresAt = OptionalField(
        "previous_expires_at", .time, "The end of the last overlap, while a previous secret is still valid.")
    package let previousSecrets = OptionalField("previous_secrets", .objects(PreviousSecretFields.self))
    package let disabled = OptionalField("disabled", .boolean)

    package init() {}
}

package struct PreviousSecretFields: Fields {
    package static let summary: String = "A secret that a rotation replaced, and that is still valid."

    package let lastFour = OptionalField("last_four", .string)
    package let expiresAt = Field("expires_at", .time)
    package let lastUsedOn = NullableField(
        "last_used_on", .string,
        "The UTC day of its last reported use. For an API key, only uses after the rotation count.")

    package init() {}
}

/// What the response to a rotation has in addition to the new secret.
package struct RotationResultFields: Fields {
    package let previousSecrets = OptionalField("previous_secrets", .objects(PreviousSecretFields.self))
    package let effect = Included<ChangeEffectFields>()

    package init() {}
}

package struct APIKeyChangeFields: Fields {
    package let name = OptionalField("name", .text)
    package let scopes = OptionalField("scopes", .scopeNames)
    package let audience = OptionalField("audience", .audiences.orOne)
    package let metadata = OptionalField(
        "metadata", .anyObject,
        "Replaces the metadata. An empty object removes it. So does null, unless the request has another null that keeps a field."
    )
    package let expiresAt = OptionalField(
        "expires_at", .time, "The new expiry time. Null means that the key does not expire.")
    package let expiresIn = OptionalField(
        "expires_in", .integer(1...StateLimits.secondsMax), "The new expiry, in seconds from now.")
    package let disabled = OptionalField("disabled", .boolean)
    package let role = OptionalField(
        "role", .string, "The role that gets the key, or an empty string for none. Requires the admin scope.")
    package let endOverlap = Field(
        "end_overlap", .boolean, "End every secret that a rotation replaced, and keep the current one.", absent: false)
    package let reason = OptionalField("reason", .text, "The reason, for the audit log and for explanations.")
    package let wait = Field("wait", .wait, "When to respond. Default: everywhere.", absent: "everywhere")

    package init() {}
}

package struct EditedAPIKeyFields: Fields {
    package static let summary: String = "The record of an API key after an edit."

    package let token = Included<TokenFields>()
    package let effect = Included<ChangeEffectFields>()

    package init() {}
}

package struct APIKeyRotationFields: Fields {
    package let overlapSeconds = Field(
        "overlap_seconds", .duration, "Seconds for which the previous secret remains valid. Default: 0.", absent: 0)
    package let prefix = OptionalField("prefix", .string, "Prefix of the new secret. Default: the current prefix.")
    package let wait = Field("wait", .wait, "When to respond. Default: everywhere.", absent: "everywhere")

    package init() {}
}

package struct APIKeyImportFields: Fields {
    package static let keysMax: Int = 10_000
    package static let bodyBytesMax: Int = 8 << 20

    package let keys = Field("keys", .array(.object(ImportedAPIKeyFields.self), max: Self.keysMax))
    package let update = Field(
        "update", .boolean, "Correct stored keys. A field that an entry omits stays unchanged, and null resets it.",
        absent: false)
    package let latest = Field(
        "latest", .boolean,
        "Like update, and confirms that the entries come from the latest export. They can then give a key more access, and their secrets permanently replace the imported ones.",
        absent: false)
    package let role = OptionalField("role", .text, "The role that gets the keys. They must be within its limits.")
    package let dryRun = Field("dry_run", .boolean, "Count the outcomes and change nothing.", absent: false)
    package let wait = OptionalField(
        "wait", .wait, "When to respond. Default: everywhere, which is when the keys work on every member.")

    package init() {}
}

/// Describes what `APIKeyEntry` reads.
package struct ImportedAPIKeyFields: Fields {
    package static let summary: String = "An API key that another system issued."

    package let sha512 = OptionalField("sha512", .string, "The SHA-512 hash of the whole key, instead of sha256.")
    package let sha256 = OptionalField(
        "sha256", .string, "The SHA-256 hash of the whole key, in hexadecimal or base64.")
    package let sha512Prefix = OptionalField(
        "sha512_prefix", .string, "The first 32 bytes of the SHA-512 hash, instead of sha256. An export uses it.")
    package let subject = Field("subject", .string)
    package let name = OptionalField("name", .string, "Default: the subject.")
    package let scopes = OptionalField("scopes", .strings)
    package let audience = Field("audience", .strings)
    package let expiresAt = OptionalField("expires_at", .time, "Default: as for a new key.")
    package let lastFour = OptionalField("last_four", .string, "The last four characters of the key, for lists.")
    package let metadata = OptionalField("metadata", .anyObject)
    package let replaced = OptionalField(
        "replaced", .boolean,
        "True for a secret in the overlap of a rotation. Send it in the same request as the key's current secret, unless that has overlaps."
    )
    package let overlaps = OptionalField(
        "overlaps", .array(.anyObject),
        "In an export, the hash, expires_at and last_four of each replaced secret that is still valid. The import skips any other replaced secret of the key."
    )
    package let rotatedFrom = OptionalField(
        "rotated_from", .string,
        "In an export, the ID of the key whose rotation created this secret. The imported key keeps that ID. An import skips the secret if this cluster has revoked the key or rotated it again."
    )

    package init() {}
}

package struct APIKeyImportResultFields: Fields {
    package static let summary: String = "The number of entries with each outcome."

    package let imported = Field("imported", .integer)
    package let alreadyStored = Field("already_stored", .integer, "These keys were left unchanged.")
    package let revoked = Field(
        "revoked", .integer, "These keys were skipped, because they or their subjects are revoked.")
    package let expired = Field("expired", .integer, "These keys were skipped, because they have expired.")
    package let updated = OptionalField("updated", .integer, "With update, these stored keys were corrected.")
    package let different = OptionalField(
        "different", .integer, "This many stored keys differ from their entries, and were left unchanged.")
    package let differences = OptionalField(
        "differences", .strings, "The first of those keys, each with the fields that differ.")
    package let unappliedSecrets = OptionalField(
        "unapplied_secrets", .integer,
        "In a dry run, how many of the different keys have a secret that cannot be applied. The reasons are in differences. Without dry_run, such a request fails with 409."
    )
    package let possiblyReplaced = OptionalField(
        "possibly_replaced", .strings,
        "The IDs of imported keys that have the subject of a rotated key in the request. Version 0.6.0 stored each secret of a rotated key as a key of its own. Revoke those whose secrets were replaced."
    )
    package let effect = Included<ChangeEffectFields>()
    package let gainingAccess = OptionalField(
        "gaining_access", .integer,
        "How many of the updated or different keys get a further scope or audience, a later expiry, or another subject, role or metadata. They come first in differences."
    )

    package init() {}
}
