import Crypto
package import JOSE
import TrustStore

package struct ClusterFields: Fields {
    package static let summary: String = "The clustering state, as in Incus."

    package let serverName = Field("server_name", .string)
    package let enabled = Field("enabled", .boolean)
    package let memberConfig = Field("member_config", .array(.anyObject))

    package init() {}
}

package struct ClusterStatusFields: Fields {
    package static let summary: String = "The status of the cluster as one member sees it. Unknown values are null."

    package let leader = NullableField("leader", .string)
    package let term = Field("term", .integer)
    package let commitIndex = Field("commit_index", .integer)
    package let appliedIndex = Field("applied_index", .integer)
    package let featureLevel = Field("feature_level", .integer)
    package let halted = NullableField("halted", .string)
    package let storedTokens = OptionalField(
        "stored_tokens", .integer, "The number of API keys and named tokens, including those that have ended.")
    package let outOfService = NullableField("out_of_service", .string)
    package let time = NullableField("time", .time)
    /// How far the log's time is ahead of the cluster's time. It is zero if the log is not ahead.
    package let logAheadMs = NullableField("log_ahead_ms", .integer)
    package let recovering = Field("recovering", .boolean)
    package let snapshot = NullableField("snapshot", .object(SnapshotProgressFields.self))
    package let storageTrouble = NullableField("storage_trouble", .string)
    package let members = Field("members", .objects(MemberStatusFields.self))
    package let testCopy = OptionalField("test_copy", .boolean, "True in a test copy. Absent in other clusters.")
    package let haltCause = OptionalField(
        HaltCause.fieldName, .values(HaltCause.self),
        "Present if a restored or recovered cluster has replaced this member's.")

    package init() {}
}

/// Why a member has halted, if that needs another remedy than a restart.
package enum HaltCause: String, Sendable, CaseIterable {
    case superseded
    /// A verifier can follow the new cluster automatically.
    case supersededVerifier = "superseded_verifier"

    /// The field in the status, and in the metadata of a 503 from `/readyz`.
    package static let fieldName: String = "halt_cause"
}

package struct MemberStatusFields: Fields {
    package static let summary: String = "The status of a member. Unknown values are null."

    package let name = Field("name", .string)
    package let id = Field("id", .string)
    package let role = Field("role", .string)
    package let leader = Field("leader", .boolean)
    package let state = Field("state", .string)
    package let snapshot = NullableField("snapshot", .object(SnapshotProgressFields.self))
    package let matchIndex = NullableField("match_index", .integer)
    package let lag = NullableField("lag", .integer)
    package let ageMs = NullableField("age_ms", .integer)
    package let version = NullableField("version", .string)
    package let clockSkewMs = NullableField("clock_skew_ms", .integer)
    package let clockErrorMs = NullableField("clock_error_ms", .integer)
    package let addresses = Field("addresses", .strings)
    package let certificateExpiresAt = NullableField("certificate_expires_at", .time)
    package let lastContactMs = NullableField("last_contact_ms", .integer)
    package let hears = NullableField("hears", .strings, "The members from which this member receives heartbeats.")
    package let acceptedTotal = NullableField("accepted_total", .integer)
    package let refusedTotal = NullableField("refused_total", .integer)
    package let useReportedAt = NullableField(
        "use_reported_at", .time, "When the member last reported the use of credentials to a leader.")
    package let trouble = NullableField(
        "trouble", .string,
        "A problem that an online member reports: storage (it cannot write its log), slow_disk, recovering or out_of_service."
    )
    package let diskStalled = OptionalField(
        "disk_stalled", .boolean,
        "True if the trouble is slow_disk, and the member has been unable to take new changes for 4 seconds. Absent otherwise."
    )
    package let reachedThrough = OptionalField(
        "reached_through", .string,
        "The voter through which the responding member reaches this member. Present only while their direct link is broken."
    )
    package let unsupported = OptionalField(
        "unsupported", .boolean,
        "True if the responding member ignores this member because of its version or a held feature level. Absent otherwise."
    )

    package init() {}
}

package struct SnapshotProgressFields: Fields {
    package static let summary: String = "The progress of a snapshot transfer."

    package let index = Field("index", .integer)
    package let bytes = Field("bytes", .integer)
    package let bytesTotal = Field("bytes_total", .integer)

    package init() {}
}

package struct LeaderRequestFields: Fields {
    package let member = OptionalField(
        "member", .string, "Name of the voter to transfer to. Default: the most up-to-date voter.")

    package init() {}
}

package struct LeaderFields: Fields {
    package static let summary: String = "The leader after a transfer."

    package let leader = Field("leader", .string)

    package init() {}
}

package struct BackupRequestFields: Fields {
    package let passphrase = Field(
        "passphrase", .string(min: 1, max: Scrypt.passphraseBytesMax),
        "Passphrase required to restore the backup. It is not stored.")

    package init() {}
}

package struct ServerCertificateRequestFields: Fields {
    package let clusterCertificate = Field(
        "cluster_certificate", .certificate, "Server certificate and its intermediate certificates, in PEM.")
    package let clusterCertificateKey = Field(
        "cluster_certificate_key", .certificate,
        "Unencrypted private key in PEM. It is stored encrypted and never returned.")

    package init() {}
}

package struct ClusterAuthorityFields: Fields {
    package static let summary: String = "The cluster CA."

    package let current = Included<CACertificateFields>()
    package let former = NullableField("former", .object(PreviousClusterAuthorityFields.self))
    package let propagation = Included<ChangeEffectFields>()

    package init() {}
}

package struct PreviousClusterAuthorityFields: Fields {
    package static let summary: String = "The previous cluster CA during a rotation."

    package let previous = Included<CACertificateFields>()
    package let overlapEndsAt = Field("overlap_ends_at", .time)

    package init() {}
}

package struct AuthorityRotationRequestFields: Fields {
    package let overlapSeconds = Field(
        "overlap_seconds", .integer(RotateAuthority.overlapSecondsRange),
        "Length of the overlap in seconds, at most \(RotateAuthority.overlapSecondsRange.upperBound). Default: \(RotateAuthority.overlapSecondsDefault).",
        absent: RotateAuthority.overlapSecondsDefault)

    package init() {}
}

package struct CACertificateFields: Fields {
    package let fingerprint = Field("fingerprint", .string)
    package let certificate = Field("certificate", .string)
    package let expiresAt = NullableField("expires_at", .time)

    package init() {}
}
