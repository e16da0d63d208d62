package struct PersonFields: Fields {
    package static let summary: String = "A person who has signed in at an identity provider."

    package let subject = Field("subject", .string)
    package let email = NullableField("email", .string, "Null unless the provider has verified the address.")
    package let name = NullableField("name", .string, "The person may have chosen it.")
    package let scopes = Field("scopes", .strings, "The scopes and roles of the last sign-in.")
    package let signedInAt = Field("signed_in_at", .time, "The last sign-in or renewal, accurate to a day.")
    package let suspended = Field("suspended", .boolean)

    package init() {}
}
