package import JOSE

/// The fields that only the record of an API key has.
package struct StoredAPIKeyFields: Fields {
    package let apiKey = OptionalField("api_key", .boolean, "True if the token is an API key.")
    package let prefix = OptionalField("prefix", .string, "The prefix of the key. An imported key has none.")
    package let lastFour = OptionalField(
        "last_four", .string, "The last four characters of the key, if they are known.")
    package let metadata = OptionalField("metadata", .anyObject)
    package let previousExpiresAt = OptionalField(
        "previous_expires_at", .time, "The end of the overlap, while the key's previous secret is still valid.")

    package init() {}
}

package struct APIKeyRotationFields: Fields {
    package let overlapSeconds = Field(
        "overlap_seconds", .duration, "Seconds for which the previous secret remains valid. Default: 0.", absent: 0)
    package let prefix = OptionalField("prefix", .string, "Prefix of the new secret. Default: the current prefix.")

    package init() {}
}

package struct APIKeyImportFields: Fields {
    package static let keysMax: Int = 10_000
    package static let bodyBytesMax: Int = 8 << 20

    package let keys = Field("keys", .array(.object(ImportedAPIKeyFields.self), max: Self.keysMax))
    package let wait = OptionalField(
        "wait", .wait, "When to respond. Default: everywhere, which is when the keys work on every member.")

    package init() {}
}

/// Describes what `APIKeyEntry` reads.
package struct ImportedAPIKeyFields: Fields {
    package static let summary: String = "An API key that another system issued."

    package let sha256 = Field("sha256", .string, "The SHA-256 hash of the whole key, in hexadecimal or base64.")
    package let subject = Field("subject", .string)
    package let name = OptionalField("name", .string, "Default: the subject.")
    package let scopes = OptionalField("scopes", .strings)
    package let audience = Field("audience", .strings)
    package let expiresAt = OptionalField("expires_at", .time, "Default: as for a new key.")
    package let lastFour = OptionalField("last_four", .string, "The last four characters of the key, for lists.")
    package let metadata = OptionalField("metadata", .anyObject)

    package init() {}
}

package struct APIKeyImportResultFields: Fields {
    package static let summary: String = "The number of keys with each outcome."

    package let imported = Field("imported", .integer)
    package let alreadyStored = Field("already_stored", .integer, "These keys were left unchanged.")
    package let revoked = Field(
        "revoked", .integer, "These keys were skipped, because they or their subjects are revoked.")
    package let expired = Field("expired", .integer, "These keys were skipped, because they have expired.")

    package init() {}
}
