package import JOSE

package struct RehearsalRequestFields: Fields {
    package static let stepsMax: Int = 2_000
    package static let bytesMax: Int = 8 << 20

    package let steps = Field(
        "steps", .array(.any.documented(as: .object(RehearsalStepFields.requestProperties)), max: Self.stepsMax),
        "Up to \(Self.stepsMax) requests, in the order in which they would be sent.")
    package let revokeEverything = Field(
        "revoke_everything", .boolean, "Also rehearse a revocation of all tokens, after the steps.", absent: false)
    package let before = OptionalField("before", .unixSeconds, "The cutoff of that revocation. Default: now.")
    package let keepAPIKeys = Field(
        "keep_api_keys", .boolean, "Whether that revocation applies only to JWTs.", absent: false)
    package let undo = OptionalField(
        "undo", .string(min: 1), "The ID of a revocation. Also rehearse undoing it, before the steps.")

    package init() {}
}

package struct RehearsalStepFields: Fields {
    package let method = Field("method", .values(["POST", "PATCH", "DELETE"]))
    package let target = Field(
        "path", .string(min: 1),
        "Path of the settings, or of a role, issuer, certificate, trusted CA or client or their collection.")
    package let body = OptionalField("body", .anyObject, "The body of the request.")

    package init() {}
}

package struct RehearsalFields: Fields {
    package static let summary: String = "What a sequence of requests would do."

    package let failures = Field(
        "failures", .objects(RehearsalFailureFields.self), "The steps that would fail. They affect no later step.")
    package let lockoutStep = OptionalField(
        "lockout_step", .integer,
        "The step after which the caller would no longer be an administrator. Later steps are not checked.")
    package let authSources = OptionalField("auth_sources", .object(CallerSourcesFields.self))
    package let ends = OptionalField("ends", .object(CredentialLossFields.self))
    package let restores = OptionalField("restores", .object(CredentialGainFields.self))
    package let impact = Included<AuthorityImpactFields>()

    package init() {}
}

package struct RehearsalFailureFields: Fields {
    package let step = Field("step", .integer, "The position in steps, counted from 0.")
    package let error = Field("error", .string)
    package let certificateRevoked = Field(
        "certificate_revoked", .boolean, "Whether the step fails because it would trust a revoked certificate.")

    package init() {}
}
