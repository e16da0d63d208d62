/// Why a change holds on one member: it has said that it applied it, or it can no longer vouch from
/// a state without it.
package struct MemberEffect: Equatable, Sendable {
    package enum Standing: String, Sendable {
        case applied
        /// More than `max_staleness` has passed since the acknowledgement: a member that has not applied
        /// the change by now is stale and refuses (docs/architecture.md).
        case stale
        /// Neither: it has not been heard to apply the change, and may still vouch without it, by the policy `serve` or
        /// by an older bound or policy of staleness that it goes by while it is cut off.
        case unknown
        /// It has not applied the change, and the staleness bound has not passed yet.
        case waiting
    }

    /// Whether the change holds there.
    package var isCertain: Bool { standing == .applied || standing == .stale }

    package let member: String
    package let standing: Standing
    /// The time from the leader's timestamp until the member was known to have applied the change.
    package var afterMilliseconds: Int64?
}
