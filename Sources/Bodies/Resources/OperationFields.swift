package import JOSE

package struct OperationsByStatusFields: Fields {
    package static let summary: String = "Operations, as URLs or objects."

    package let running = OptionalField(
        "running", .any.documented(as: .array(.either([OperationFields.schema, .string]))), "Absent if there are none.")

    package init() {}
}

package struct OperationFields: Fields {
    package static let summary: String = "A join token or an enrollment token, in the form of an Incus operation."

    package let id = Field("id", .string)
    package let operationClass = Field("class", .string)
    package let description = Field("description", .string)
    package let createdAt = Field("created_at", .time)
    package let updatedAt = Field("updated_at", .time)
    package let status = Field("status", .string)
    package let statusCode = Field("status_code", .integer)
    package let resources = Field("resources", .map(.strings))
    package let metadata = Field("metadata", .object(OperationMetadataFields.self))
    package let mayCancel = Field("may_cancel", .boolean)
    package let err = Field("err", .string)
    package let location = Field("location", .string)

    package init() {}
}

package struct OperationMetadataFields: Fields {
    package static let summary: String = "The content of a join token or an enrollment token."

    package let secret = Field("secret", .string)
    package let fingerprint = Field("fingerprint", .string)
    package let addresses = Field("addresses", .strings)
    package let expiresAt = OptionalField("expiresAt", .time)
    package let serverName = OptionalField(
        "serverName", .string, "The name of the new member. Present only for a join token.")
    package let verifier = OptionalField("verifier", .boolean)
    package let replicas = OptionalField("replicas", .integer)
    package let ephemeral = OptionalField("ephemeral", .boolean)
    package let request = OptionalField(
        "request", .object(EnrollmentRequestFields.self), "Present only for an enrollment token.")
    package let authority = OptionalField(
        "authority", .string, "The fingerprint of the CA that issued a custom server certificate.")
    package let token = OptionalField(
        "token", .string,
        "The complete token, for `credence init --join` or `credence remote add`. Absent if the secret is empty.")

    package init() {}
}

package struct EnrollmentRequestFields: Fields {
    package static let summary: String = "The trust store entry that an enrollment token creates."

    package let name = Field("name", .string)
    package let type = Field("type", .string)
    package let restricted = Field("restricted", .boolean)
    package let projects = Field("projects", .strings)
    package let token = Field("token", .boolean)

    package init() {}
}
