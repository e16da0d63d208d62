package struct SuspensionRequestFields: Fields {
    package let subject = Field(
        "subject", .text, "A subject, or a person's verified address.")
    package let reason = OptionalField("reason", .text, "The reason, for the audit log and for explanations.")
    package let unseen = OptionalField(
        "unseen", .boolean,
        "Whether to accept a subject that has no stored token. Default: true, except for an email address in a cluster with single sign-on."
    )
    package let wait = Field("wait", .wait, "When to respond. Default: everywhere.", absent: "everywhere")

    package init() {}
}

package struct SuspensionResultFields: Fields {
    package static let summary: String = "The state of a subject after a request to suspend or resume it."

    package let subject = Field("subject", .string)
    package let suspended = Field("suspended", .boolean)
    package let warnings = Field("warnings", .strings)
    package let effect = Included<ChangeEffectFields>()
    package let remainder = Included<StillWorksFields>()
    package let email = OptionalField("email", .string, "The verified address, if the subject is a person.")

    package init() {}
}

package struct SuspensionFields: Fields {
    package static let summary: String = "A subject whose tokens and API keys are rejected until it is resumed."

    package let subject = Field("subject", .string)
    package let createdAt = Field("created_at", .time)
    package let createdBy = Field("created_by", .string)
    package let role = NullableField("role", .string, "The role that suspended it, while that role exists.")
    package let reason = NullableField("reason", .string)
    package let email = OptionalField("email", .string, "The verified address, if the subject is a person.")
    package let createdByName = OptionalField("created_by_name", .string)

    package init() {}
}
