package import JOSE
import TrustStore

package struct MemberFields: Fields {
    package static let summary: String = "A member of the cluster."

    package let serverName = Field("server_name", .string)
    package let url = Field("url", .string)
    package let database = Field("database", .boolean, "Whether the member is a voter.")
    package let status = Field("status", .values(["Online", "Offline"]))
    package let message = Field("message", .string)
    package let architecture = Field("architecture", .string)
    package let verifier = Field("verifier", .boolean, absent: false)
    package let roles = Field("roles", .strings)
    package let failureDomain = Field("failure_domain", .string)
    package let description = Field("description", .string)
    package let config = Field("config", .map(.string))
    package let groups = Field("groups", .strings)
    package let role = Field("role", .values(RoleWish.self), "The requested role.")
    package let removalWarning = OptionalField(
        "removal_warning", .string, "Present if removing the member could lose audit log entries. Lists omit it.")

    package init() {}
}

package struct MemberRemovalFields: Fields {
    package static let summary: String = "The result of removing a member."

    package let warning = OptionalField(
        "warning", .string, "Present if the member may have had the last copy of audit log entries.")
    package let propagation = Included<ChangeEffectFields>()

    package init() {}
}

/// The fields of Incus, and `role` and `addresses`, which only Credence has.
package struct MemberChangeFields: Fields {
    package let role = OptionalField(
        "role", .values(RoleWish.self), "voter, replica, or automatic (becomes a voter when one is needed).")
    package let roles = OptionalField(
        "roles", .strings(max: 16),
        "Incus-style roles. Include database to make the member a voter, or omit it to make the member a replica.")
    package let description = OptionalField("description", .string, "Free-form description.")
    package let failureDomain = OptionalField("failure_domain", .string, "Informational label. Default: default.")
    package let addresses = OptionalField(
        "addresses", .strings(max: StateLimits.addressesMax),
        "Addresses (HOST:PORT) at which the member is reachable, in order of preference.")
    package let config = Field("config", .anyObject(otherwise: "must be an object"), "Empty.", absent: [:])
    package let groups = OptionalField("groups", .strings(max: 16), "default.")

    package init() {}
}

package struct MemberRenameFields: Fields {
    package let serverName = Field("server_name", .string(min: 1), "The new name.")

    package init() {}
}

package struct JoinTokenRequestFields: Fields {
    package let serverName = Field("server_name", .string(min: 1), "Name of the new member.")
    package let verifier = OptionalField(
        "verifier", .boolean,
        "If true, the new member is a verifier: it only verifies tokens, receives no cluster secrets and cannot make changes."
    )
    package let ephemeral = OptionalField(
        "ephemeral", .boolean,
        "If true, the token works until it is revoked, and its verifiers are forgotten when they stop. replicas then limits how many run at once (default: \(Admission.ephemeralReplicasDefault))."
    )
    package let replicas = OptionalField(
        "replicas", .integer(Admission.replicasRange),
        "Number of machines that may join with this token, 1 to \(StateLimits.membersMax). They join as non-voting replicas named server_name-ID."
    )

    package init() {}
}

package struct MembershipFields: Fields {
    package static let summary: String =
        "What a verifier needs to decide whether to join. Internal to Credence."

    package let endorsements = Field(
        "endorsements", .strings, "Certificates that link previous cluster CAs to the current one.")
    /// Whether the member that the query names is in this cluster's member list.
    package let isMember = OptionalField("is_member", .boolean)
    package let rebuilds = OptionalField(
        "rebuilds", .strings, "The time and log index of each recent restore or recovery, as SECONDS.INDEX.")
    package let testCopy = OptionalField("test_copy", .string, "The ID of this test copy. Absent in other clusters.")

    package init() {}
}

package struct JoinResultFields: Fields {
    package static let summary: String = "What a new member needs to start. Internal to Credence."

    package let clusterID = Field("cluster_id", .string)
    package let certificate = Field("certificate", .string)
    package let caCertificate = Field("ca_certificate", .string)
    package let dataKey = NullableField("data_key", .string)
    package let members = Field("members", .array(.anyObject))

    package init() {}
}

/// `BootstrapRequest` in `Cluster` reads and writes this message between members.
package struct BootstrapRequestFields: Fields {
    package let proof = Field(
        "proof", .string, "HMAC of the TLS channel binding with the cluster secret, in base64url.")
    package let serverName = OptionalField("server_name", .string, "Name of the member to create a join token for.")
    package let address = OptionalField("address", .string, "The address that the caller dialed.")

    package init() {}
}

package struct BootstrapResultFields: Fields {
    package static let summary: String = "The state of a process during bootstrap. Internal to Credence."

    package let state = Field("state", .values(["empty", "member", "admitted", "not_admitted"]))
    package let proof = Field("proof", .string)
    package let instance = OptionalField("instance", .string)
    package let addresses = OptionalField("addresses", .strings)
    package let peers = OptionalField("peers", .strings)
    package let clusterID = OptionalField("cluster_id", .string)
    package let joinToken = OptionalField("join_token", .string)
    package let reason = OptionalField("reason", .string)
    package let testCopy = OptionalField("test_copy", .boolean, "True for a member of a test copy.")

    package init() {}
}
