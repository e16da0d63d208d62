package import JOSE

package struct ServerFields: Fields {
    package static let summary: String =
        "Server information. The optional fields are present only for an authenticated caller."

    package let apiExtensions = NullableField("api_extensions", .strings)
    package let apiStatus = Field("api_status", .string)
    package let apiVersion = Field("api_version", .string)
    package let auth = Field("auth", .values(["trusted", "untrusted"]))
    package let isPublic = Field("public", .boolean)
    package let authMethods = Field("auth_methods", .strings)
    package let config = Field("config", .map(.string))
    package let authUserName = OptionalField("auth_user_name", .string)
    package let authUserMethod = OptionalField("auth_user_method", .string)
    package let authSources = OptionalField("auth_sources", .object(CallerSourcesFields.self))
    package let environment = OptionalField("environment", .object(ServerEnvironmentFields.self))
    package let authEntryName = OptionalField(
        "auth_entry_name", .string, "The name of the caller's certificate or stored token, if it has one.")
    package let cluster = OptionalField("cluster", .object(ClusterSummaryFields.self))
    package let authEmail = OptionalField("auth_email", .string, "The verified address of a person who signed in.")
    package let authRoles = OptionalField("auth_roles", .strings, "The roles that the caller holds, if any.")

    package init() {}
}

package struct ClusterSummaryFields: Fields {
    package static let summary: String = "What a client needs to recognize the cluster and to reach its members."

    package let name = Field("name", .string)
    package let issuer = Field("issuer", .string, "The issuer URL, which is also the audience of the cluster's API.")
    package let testCopy = Field("test_copy", .boolean)
    package let featureLevel = Field("feature_level", .integer)
    package let addresses = OptionalField(
        "addresses", .strings,
        "The addresses of the members, voters first. Present for a caller with the read scope, a role or a certificate."
    )
    package let id = OptionalField(
        "id", .string, "The value for the header Credence-Cluster. A restore keeps it, and a test copy has another one."
    )

    /// The request header that names the expected cluster.
    package static let headerName: String = "Credence-Cluster"

    package init() {}
}

package struct ServerEnvironmentFields: Fields {
    package static let summary: String = "Details of a member. Fields that only apply to Incus are empty."

    package let addresses = Field("addresses", .strings)
    package let architectures = Field("architectures", .strings)
    package let certificate = Field("certificate", .string)
    package let certificateFingerprint = Field("certificate_fingerprint", .string)
    package let certificateAuthority = Field("certificate_authority", .string)
    package let certificateAuthorityNext = Field("certificate_authority_next", .string)
    package let driver = Field("driver", .string)
    package let driverVersion = Field("driver_version", .string)
    package let firewall = Field("firewall", .string)
    package let kernel = Field("kernel", .string)
    package let kernelArchitecture = Field("kernel_architecture", .string)
    package let kernelVersion = Field("kernel_version", .string)
    package let kernelFeatures = Field("kernel_features", .anyObject)
    package let lxcFeatures = Field("lxc_features", .anyObject)
    package let osName = Field("os_name", .string)
    package let osVersion = Field("os_version", .string)
    package let project = Field("project", .string)
    package let server = Field("server", .string)
    package let serverClustered = Field("server_clustered", .boolean)
    package let serverEventMode = Field("server_event_mode", .string)
    package let serverName = Field("server_name", .string)
    package let serverPID = Field("server_pid", .integer)
    package let serverVersion = Field("server_version", .string)
    package let storage = Field("storage", .string)
    package let storageVersion = Field("storage_version", .string)
    package let storageSupportedDrivers = Field("storage_supported_drivers", .array(.anyObject))

    package init() {}
}

package struct CallerSourcesFields: Fields {
    package static let summary: String = "The resources on which the caller's credential depends."

    package let issuers = Field("issuers", .strings)
    package let clients = Field("clients", .strings)
    package let certificates = Field("certificates", .strings)
    package let authorities = Field("authorities", .strings)
    package let issuerClaims = OptionalField(
        "issuer_claims", .anyObject, "The claims of the caller's token, if an external issuer signed it.")
    package let issuerRules = OptionalField(
        "issuer_rules", .strings, "The issuer's rules, if the caller's token depends only on those.")

    package init() {}
}

package struct ServerConfigRequestFields: Fields {
    package static let addTokenExpiry: String = "core.remote_token_expiry"
    package static let joinTokenExpiry: String = "cluster.join_token_expiry"

    package let config = Field(
        "config", .anyObject(otherwise: "must be an object"),
        "\(Self.addTokenExpiry) and \(Self.joinTokenExpiry), such as 3H or 1d 12H.", absent: [:])

    package init() {}
}
