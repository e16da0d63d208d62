package struct CredentialGainFields: Fields {
    package static let summary: String = "The stored credentials that the undo of a revocation would bring back."

    package let apiKeys = Field("api_keys", .integer)
    package let tokens = Field("tokens", .integer, "Tokens without a name are not stored, and are not counted.")
    package let certificates = Field("certificates", .integer)
    package let blocked = Field("blocked", .integer, "How many of them would still be disabled, suspended or expired.")
    package let administrators = Field(
        "administrators", .objects(PlanEntryFields.self), "The first of those that have the admin scope.")
    package let administratorsCount = Field("administrators_count", .integer)
    package let impact = Included<AuthorityImpactFields>()
    package let issuing = OptionalField(
        "issuing", .objects(PlanEntryFields.self),
        "The first of the others that can issue credentials: trusted CAs, and tokens whose role allows tokens or certificates."
    )
    package let issuingCount = OptionalField("issuing_count", .integer)

    package init() {}
}
