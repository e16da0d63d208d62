import Tokens

package struct OwnerAccessFields: Fields {
    package static let summary: String = "An owner's credentials and their descendants."

    package let of = Field("of", .string)
    package let items = Field("items", .objects(AccessItemFields.self))
    package let count = Field("count", .integer)
    package let warnings = Field("warnings", .strings, absent: [])

    package init() {}
}

package struct AccessItemFields: Fields {
    package static let summary: String = "A stored credential, or another item that grants access."

    package let kind = Field("kind", .values(AccessItem.Kind.self))
    package let id = Field("id", .string)
    package let name = Field("name", .string)
    package let subject = OptionalField("subject", .string)
    package let scopes = OptionalField("scopes", .strings)
    package let state = Field("state", .values(["works", "revoked", "expired", "disabled", "suspended"]))
    package let blockedBy = OptionalField("blocked_by", .string, TokenFields.blockedBySummary)
    package let own = Field("own", .boolean, "True if the item belongs to the owner, and false if it is a descendant.")
    package let createdAt = Field("created_at", .time)
    package let createdBy = Field("created_by", .string)
    package let createdByName = NullableField("created_by_name", .string)
    package let expiresAt = NullableField("expires_at", .time)
    package let use = Included<ClientUseFields>()

    package init() {}
}

package struct AccessRevocationRequestFields: Fields {
    package static let ownerForms: String =
        "a token subject, the name or fingerprint of a certificate, or the name or id of an OAuth client"

    package let of = Field("of", .text, "The owner: \(Self.ownerForms).")
    package let withDescendants = Field(
        "with_descendants", .boolean,
        "Also revoke everything that the owner issued, at any depth, including unnamed tokens.", absent: false)
    package let onlyDescendants = Field(
        "only_descendants", .boolean, "Revoke the descendants, but not the owner's own credentials.", absent: false)
    package let since = OptionalField(
        "since", .unixSeconds, "Unix seconds. Descendants that the owner issued earlier stay valid.")
    package let reason = OptionalField("reason", .text, "The reason, for the audit log.")
    package let wait = OptionalField(
        "wait", .wait,
        "committed (default), or everywhere to respond only when no member accepts the credentials any more.")

    package init() {}
}

package struct AccessRevocationResultFields: Fields {
    package static let summary: String = "The result of revoking an owner's access."

    package let effect = Included<RevocationEffectFields>()
    package let of = Field("of", .string)
    package let complete = Field("complete", .boolean, "If false, repeat the request.")
    package let revoked = Field("revoked", .objects(AccessItemFields.self))
    package let remaining = Field("remaining", .objects(AccessItemFields.self))
    package let revokedCount = Field("revoked_count", .integer)
    package let remainingCount = Field("remaining_count", .integer)
    package let warnings = Field("warnings", .strings)
    package let remainder = Included<StillWorksFields>()
    package let undoIDs = OptionalField("undo_ids", .strings, "The IDs of the new revocations that can be undone.")
    package let ends = OptionalField("ends", .object(CredentialLossFields.self))
    package let descendantUndoIDs = OptionalField(
        "descendant_undo_ids", .strings, RevokeResultFields.descendantUndoSummary)

    package init() {}
}
