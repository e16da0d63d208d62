/// Why a change holds on one member: it has said that it applied it, or it can no longer vouch from
/// a state without it.
package struct MemberEffect: Equatable, Sendable {
    package enum Reason: String, Sendable {
        case applied
        /// More than `max_staleness` has passed since the acknowledgement: a member that has not applied
        /// the change by now is stale and refuses (docs/architecture.md).
        case stale
        /// Neither: it has not been heard to apply the change, and may still vouch without it, by the policy `serve` or
        /// by an older bound or policy of staleness that it goes by while it is cut off.
        case unknown
    }

    /// Whether the change holds there.
    package var isCertain: Bool { reason != .unknown }

    package let member: String
    package let reason: Reason
}
