/// The stable cause of an error. A member sends it in a header, so that programs need not match the message.
///
/// The header can also have other values, such as a `RefusalCode`.
package struct ErrorCode: RawRepresentable, Equatable, Sendable {
    package static let headerName: String = "Credence-Error"

    /// The member does not have this route, usually because it runs an older version.
    package static let unknownRoute = ErrorCode(rawValue: "unknown_route")
    /// The member accepted the credential, but the operation needs a scope that it lacks.
    package static let missingScope = ErrorCode(rawValue: "missing_scope")
    /// The request exceeds the limits of the caller's role.
    package static let roleForbids = ErrorCode(rawValue: "role_forbids")
    package static let memberUnknown = ErrorCode(rawValue: "member_unknown")
    /// An imported API key would expire later than the cluster or the role allows.
    package static let lifetimeExceeded = ErrorCode(rawValue: "lifetime_exceeded")
    package static let signingKeyExists = ErrorCode(rawValue: "signing_key_exists")
    package static let certificateExists = ErrorCode(rawValue: "certificate_exists")
    package static let certificateRevoked = ErrorCode(rawValue: "certificate_revoked")
    package static let enrollmentTokenUnknown = ErrorCode(rawValue: "add_token_unknown")
    package static let enrollmentTokenExpired = ErrorCode(rawValue: "add_token_expired")
    /// The member does not belong to the cluster that the request names.
    package static let otherCluster = ErrorCode(rawValue: "other_cluster")
    /// An earlier request with this `Idempotency-Key` has succeeded, and its secret cannot be returned again.
    package static let requestReused = ErrorCode(rawValue: "request_reused")

    // The causes of a 503. Its message begins with the code.
    package static let busy = ErrorCode(rawValue: "busy")
    package static let cancelled = ErrorCode(rawValue: "cancelled")
    package static let clockUnsure = ErrorCode(rawValue: "clock_unsure")
    package static let halted = ErrorCode(rawValue: "halted")
    package static let keyUnavailable = ErrorCode(rawValue: "key_unavailable")
    package static let memberStale = ErrorCode(rawValue: "member_stale")
    package static let noLeader = ErrorCode(rawValue: "no_leader")
    package static let notApplied = ErrorCode(rawValue: "not_applied")
    package static let notReachable = ErrorCode(rawValue: "not_reachable")
    package static let notTakenOver = ErrorCode(rawValue: "not_taken_over")
    package static let notUnderstood = ErrorCode(rawValue: "not_understood")
    package static let outOfService = ErrorCode(rawValue: "out_of_service")
    package static let outcomeUnknown = ErrorCode(rawValue: "outcome_unknown")
    package static let removing = ErrorCode(rawValue: "removing")
    package static let secretRequired = ErrorCode(rawValue: "secret_required")
    package static let shuttingDown = ErrorCode(rawValue: "shutting_down")
    package static let stopping = ErrorCode(rawValue: "stopping")
    package static let storageUnavailable = ErrorCode(rawValue: "storage_unavailable")

    package let rawValue: String

    package init(rawValue: String) { self.rawValue = rawValue }
}
