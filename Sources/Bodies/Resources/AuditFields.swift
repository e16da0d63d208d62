package import JOSE

package struct AuditHeadFields: Fields {
    package static let summary: String = "The extent of a member's audit log."

    package let index = Field("index", .integer)
    package let term = Field("term", .integer)
    package let chain = Field("chain", .string)
    /// The first index after the last gap. The member has every entry from here to `index`.
    package let fromIndex = Field("from_index", .integer)
    /// The last index in the archive. Later entries are still in the Raft log.
    package let archivedThrough = Field("archived_through", .integer)
    /// Why the archive cannot be written, or null if it can.
    package let trouble = NullableField("trouble", .string)
    /// The number of requests that this member denied because the caller lacked a scope.
    package let refusedCalls = Field("refused_calls", .integer)
    package let unstored = OptionalField(
        "unstored", .integer,
        "The number of later entries that a verifier holds only in memory, because its disk is full. Absent if there are none."
    )
    package let missing = OptionalField(
        "missing", .objects(AuditGapFields.self), "The entries that this member lacks. Absent if it has all of them.")
    package let mac = OptionalField(
        "mac", .string, "Authenticates an export that ends with this chain hash. Absent on a verifier.")

    package init() {}
}

package struct AuditPageFields: Fields {
    package static let summary: String =
        "One page of the audit log. With before, it has only entries, next_before and missing."

    package let entries = Field("entries", .objects(AuditEntryFields.self))
    package let base = NullableField("base", .object(AuditPositionFields.self), mayBeOmitted: true)
    /// The last index that the request examined, even if a filter omitted that entry.
    package let through = OptionalField("through", .integer)
    /// The value of `after` for the next page, or null on the last page.
    package let nextAfter = NullableField("next_after", .integer, mayBeOmitted: true)
    package let nextBefore = NullableField("next_before", .integer, mayBeOmitted: true)
    package let missing = OptionalField(
        "missing", .objects(AuditGapFields.self), "The entries that this member lacks. Absent if it has all of them.")

    package init() {}
}

package struct AuditGapFields: Fields {
    package static let summary: String = "Consecutive entries that a member's audit log lacks."

    package let first = Field("first", .integer, "The index of the first missing entry.")
    package let last = Field("last", .integer, "The index of the last missing entry.")

    package init() {}
}

package struct AuditPositionFields: Fields {
    package static let summary: String = "A position in the hash chain of the audit log."

    package let index = Field("index", .integer)
    package let term = Field("term", .integer)
    package let chain = Field("chain", .string)

    package init() {}
}

package struct AuditEntryFields: Fields {
    package static let summary: String = "An entry of the audit log."

    package let index = Field("index", .integer)
    package let term = Field("term", .integer)
    package let time = NullableField("time", .time)
    package let kind = Field("kind", .string)
    package let actor = NullableField("actor", .object(AuditActorFields.self))
    package let requestID = NullableField("request_id", .string)
    package let summary = Field("summary", .anyObject, "The fields of the change, which depend on its kind.")
    package let outcome = NullableField("outcome", .values(["done", "refused", "repeated"]))
    package let code = NullableField("code", .string, "The cause, if the outcome is refused.")
    package let chain = Field("chain", .string, "The hash chain up to this entry, in hexadecimal.")
    package let raw = OptionalField("raw", .object(AuditRawEntryFields.self), "Present with raw=1.")
    package let label = Included<TokenLabelFields>()
    package let targetName = OptionalField(
        "target_name", .string, "The current name of the certificate, trusted CA or person that the entry is about.")

    package init() {}
}

package struct AuditActorFields: Fields {
    package static let summary: String = "The caller that requested a change."

    package let id = Field("id", .string)
    package let name = NullableField("name", .string)
    package let method = Field("method", .string)
    package let address = NullableField("address", .string)
    package let role = NullableField("role", .string, "The role through which the actor made the change.")

    package init() {}
}

package struct AuditRawEntryFields: Fields {
    package static let summary: String = "A log entry as it is hashed."

    package let kind = Field("kind", .integer)
    package let bytes = Field("bytes", .string, "The payload in base64.")

    package init() {}
}
