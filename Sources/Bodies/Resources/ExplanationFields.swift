package struct CertificateExplainRequestFields: Fields {
    package let certificate = Field(
        "certificate", .string(min: 1, max: RequestLimits.certificateBytesMax),
        "The certificate as PEM (followed by any intermediates that the client sends) or base64-encoded DER, or the fingerprint of a trusted certificate."
    )

    package init() {}
}

package struct ExplanationFields: Fields {
    package static let summary: String = "The checks that led to accepting or rejecting a credential."

    package let valid = Field("valid", .boolean)
    package let reason = OptionalField("reason", .string, "The rejection reason.")
    package let steps = Field("steps", .objects(ExplanationStepFields.self))

    package init() {}
}

package struct ExplanationStepFields: Fields {
    package static let summary: String = "One check of a token or a certificate."

    package let check = Field("check", .string)
    package let outcome = Field("outcome", .values(["pass", "fail", "skipped"]))
    package let detail = Field("detail", .string)
    package let hint = OptionalField("hint", .string, "The likely cause, or what to do.")
    package let tokenID = OptionalField("token_id", .string, "The API key that has or had the secret.")
    package let secretReplaced = OptionalField(
        "secret_replaced", .boolean, "With token_id: true if a rotation replaced the secret.")
    package let revocationID = OptionalField("revocation_id", .string, "The revocation that covers the token.")

    package init() {}
}

package struct TokenExplanationFields: Fields {
    package static let summary: String = "The checks that led to accepting or rejecting a token."

    package let explanation = Included<ExplanationFields>()
    package let now = Field("now", .time, "The time that the token's times were compared with.")

    package init() {}
}
