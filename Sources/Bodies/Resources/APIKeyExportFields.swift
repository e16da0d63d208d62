package import JOSE

package struct APIKeyExportRequestFields: Fields {
    package let after = OptionalField("after", .text, "The value of next_after on the previous page.")

    package init() {}
}

package struct APIKeyExportFields: Fields {
    package static let summary: String = "One page of an export of API keys."

    package let keys = Field(
        "keys", .array(.any.documented(as: ImportedAPIKeyFields.schema)),
        "One entry for each valid secret of a working key, as an import reads it.")
    package let exported = Field("exported", .integer, "The number of working keys on this page.")
    package let leftOut = Field(
        "left_out", .map(.integer), "The number of keys that do not work, by status, and of stored JWTs, as jwt.")
    package let nextAfter = NullableField("next_after", .string, "Null on the last page.")

    package init() {}
}
