package struct ConsoleSessionFields: Fields {
    package static let summary: String = "The state of a console session."

    package let token = NullableField(
        "token", .string, "A short-lived access token, or null if the user is signed out.")
    package let cluster = Field("cluster", .string)
    /// The lifetime of `token` in seconds.
    package let expiresIn = OptionalField("expires_in", .integer)
    /// When the session expires.
    package let endsAt = NullableField("ends_at", .time, mayBeOmitted: true)
    package let user = OptionalField("user", .string)
    package let scopes = OptionalField("scopes", .strings)
    package let roles = OptionalField("roles", .objects(RoleFields.self), "The roles that the session holds.")
    /// Whether the identity provider's refresh token can extend the session.
    package let renewable = OptionalField("renewable", .boolean)
    /// The console page to show after a sign-in at an identity provider.
    package let page = OptionalField("page", .string)
    package let refused = NullableField(
        "refused", .string, "When signed out: the reason why the session was rejected.", mayBeOmitted: true)
    package let certificate = NullableField("certificate", .object(ConsoleCertificateFields.self), mayBeOmitted: true)
    package let providers = OptionalField("providers", .strings)

    package init() {}
}

package struct ConsoleCertificateFields: Fields {
    package static let summary: String = "A client certificate with which the user can sign in."

    package let name = Field("name", .string)
    package let scopes = Field("scopes", .strings)

    package init() {}
}

package struct ConsoleSignOutFields: Fields {
    package static let summary: String = "The result of signing out."

    package let revoked = Field("revoked", .boolean)

    package init() {}
}

package struct ProviderSignInRequestFields: Fields {
    package let provider = Field("provider", .string(min: 1), "Name of the identity provider.")
    package let redirect = Field("redirect", .string, "URL of the console, to which the browser returns after sign-in.")
    package let page = Field(
        "page", .string(max: 1_024).checked { $0.isEmpty || $0.hasPrefix("#") ? nil : "must start with #" },
        "Console page to show after sign-in.", absent: "")

    package init() {}
}

package struct ProviderRedirectFields: Fields {
    package static let summary: String = "The URL at which the user signs in."

    package let location = Field("location", .string)

    package init() {}
}

package struct ProviderAnswerRequestFields: Fields {
    package let answer = OptionalField(
        "answer", .string(max: 8 << 10),
        "Query string of the provider's redirect. If omitted, the current session is extended.")

    package init() {}
}
