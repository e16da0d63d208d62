import TrustStore

package struct RoleFields: Fields {
    package static let summary: String =
        "A set of administrative permissions that callers hold through the scope role:NAME."

    package let name = Field("name", .string)
    package let id = Field("id", .string, "Random. A new role with the same name has another ID.")
    package let allow = Field("allow", .array(.values(RolePermission.self)))
    package let subjects = Field("subjects", .strings)
    package let scopes = Field("scopes", .strings)
    package let audiences = Field("audiences", .strings)
    package let projects = Field("projects", .strings)
    package let expiresInMax = Field(
        "expires_in_max", .integer, "Seconds. 0 means that only the cluster's limits apply.")
    package let createdAt = Field("created_at", .time)
    package let createdBy = Field("created_by", .string)

    package init() {}
}

/// The limits that a request can give when it creates or updates a role.
package struct RoleLimitFields: Fields {
    package let subjects = OptionalField(
        "subjects", .patterns,
        "Patterns for token subjects and certificate names. * matches any characters except /, and ** matches any characters. Required if allow contains tokens, certificates or revoke."
    )
    package let scopes = OptionalField(
        "scopes", .patterns, "Patterns for the scopes of tokens. A wildcard must follow text and a colon, as in shop:*."
    )
    package let audiences = OptionalField(
        "audiences", .patterns,
        "Patterns for the audiences of the tokens that the role issues or introspects. Required if allow contains tokens, clients or introspect."
    )
    package let projects = OptionalField("projects", .patterns, "Patterns for the projects of certificates.")
    package let expiresInMax = OptionalField(
        "expires_in_max", .duration,
        "Longest lifetime of a token or certificate, in seconds. With 0, only the cluster's limits apply.")

    package init() {}
}

package struct NewRoleFields: Fields {
    package let name = Field(
        "name", .string, "Name of the role: lowercase letters, digits, dots, underscores and hyphens.")
    package let allow = Field("allow", .permissions, "Permissions of the role: \(RolePermission.namesText).")
    package let limits = Included<RoleLimitFields>()

    package init() {}
}

package struct RoleChangeFields: Fields {
    package let allow = OptionalField("allow", .permissions, "Permissions of the role: \(RolePermission.namesText).")
    package let limits = Included<RoleLimitFields>()

    package init() {}
}

package struct StoredRoleFields: Fields {
    package static let summary: String = "A role that was just created or updated."

    package let role = Included<RoleFields>()
    package let warnings = Field("warnings", .strings, "Currently always empty.")
    package let effect = Included<RoleEffectFields>()
    package let propagation = Included<ChangeEffectFields>()

    package init() {}
}

package struct RemovedRoleFields: Fields {
    package static let summary: String = "What remains of a deleted role."

    package let certificates = Field(
        "certificates", .objects(RoleCertificateFields.self), "The role's certificates, which stay trusted.")
    package let effect = Included<RoleEffectFields>()
    package let propagation = Included<ChangeEffectFields>()

    package init() {}
}

package struct RoleEffectFields: Fields {
    package let invalidatedTokens = OptionalField(
        "invalidated_tokens", .integer,
        "The number of valid stored tokens that the change invalidates. Tokens that are not stored cannot be counted.")
    package let invalidatedEnrollmentTokens = OptionalField(
        "invalidated_enrollment_tokens", .integer, "The number of usable enrollment tokens that the change invalidates."
    )
    package let stoppedRenewals = OptionalField(
        "stopped_renewals", .integer,
        "The number of certificates that can no longer be renewed. Absent if there are none.")
    package let stoppedClients = OptionalField(
        "stopped_clients", .integer, "The number of OAuth clients that stop working. Absent if there are none.")

    package init() {}
}

package struct RolePreviewRequestFields: Fields {
    package let remove = Field(
        "remove", .boolean, "Preview the removal of the role. No other field is allowed with it.", absent: false)
    package let change = Included<RoleChangeFields>()

    package init() {}
}

package struct RolePreviewFields: Fields {
    package static let summary: String = "What updating or deleting a role would do."

    package let effect = Included<RoleEffectFields>()
    package let warnings = Field("warnings", .strings, "Currently always empty.")
    package let certificates = Field(
        "certificates", .objects(RoleCertificateFields.self),
        "For a removal, the role's certificates, which stay trusted.")

    package init() {}
}

package struct RoleCertificateFields: Fields {
    package static let summary: String = "A certificate that was issued through a role."

    package let fingerprint = Field("fingerprint", .string)
    package let name = Field("name", .string)

    package init() {}
}

extension FieldKind<[String]> {
    fileprivate static var permissions: Self {
        strings.checked { names in
            names.allSatisfy { RolePermission(rawValue: $0) != nil }
                ? nil : "must contain only these permissions: \(RolePermission.namesText)"
        }
    }
}
