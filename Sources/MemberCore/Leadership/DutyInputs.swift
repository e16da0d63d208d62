package import Instants
package import Raft

/// What the leader's duties need to know in one round, in addition to the published state.
package struct DutyInputs: Equatable, Sendable {
    /// Duties discard what they remember when the term changes.
    package let term: Term
    package let now: MonotonicInstant
    /// False while the time is unknown or the log is timestamped in the future. Expired records must then be kept.
    package let mayForget: Bool
    /// The index that each peer has last reported as applied.
    package let applied: [MemberID: LogIndex]
    /// The arrival time of each peer's last report.
    package let reportedAt: [MemberID: MonotonicInstant]
    /// The highest feature level that every member supports.
    package let commonFeatureLevel: Int64
    /// A leaving member that no longer votes. The driver reads the expiry of its certificate and proposes its removal.
    package let memberToRemove: MemberID?
    /// The ephemeral verifiers that cannot accept a token again.
    package let stoppedVerifiers: [MemberID]
}
