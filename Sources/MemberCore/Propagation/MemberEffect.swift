/// Whether a change is in effect on one member. It is if the member has applied it, or can no longer accept tokens
/// without it.
package struct MemberEffect: Equatable, Sendable {
    package enum Standing: String, Sendable {
        /// The member has reported that it applied the change.
        case applied
        /// The member rejects all tokens until it has applied the change. It was stale already, or more than
        /// `max_staleness` has passed since the acknowledgement (docs/consensus.md §5).
        case stale
        /// The member is not known to have applied the change, and may still accept tokens. It has the policy `serve`,
        /// or it may be partitioned and still use an older staleness bound or policy.
        case unknown
        /// The member has not applied the change, and the staleness bound has not passed yet.
        case waiting
    }

    /// For a member of a second cluster. It may have the name of a member here.
    package static func inSecondCluster(_ name: String) -> MemberEffect {
        MemberEffect(member: "\(name) (second cluster)", standing: .unknown)
    }

    /// Whether the change is known to be in effect on the member.
    package var isCertain: Bool { standing == .applied || standing == .stale }

    package let member: String
    package let standing: Standing
    /// The time from the leader's timestamp until the member was known to have applied the change.
    package var afterMilliseconds: Int64?
}
