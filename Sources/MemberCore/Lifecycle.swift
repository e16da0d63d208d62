/// Whether a member takes part in the cluster, and if not, why.
package struct Lifecycle: Equatable, Sendable {
    /// A quarantined member confirms no freshness, applies no entries and accepts no changes. It continues to replicate
    /// and vote, so the cluster loses no voter. A snapshot from the leader ends the quarantine.
    package internal(set) var quarantineReason: String?
    /// A halted member has left Raft permanently. It verifies tokens until it becomes stale, unless it halted because
    /// its cluster was superseded. In that case, it rejects them immediately.
    package internal(set) var haltReason: String?
    /// True if it halted because a restored or recovered cluster has replaced its own.
    package internal(set) var isSuperseded = false
    package internal(set) var isStopped = false

    /// Part of the peer protocol: a removed member compares it with the reason that other versions send.
    package static let removedReason =
        "this member was removed from the cluster; empty its data directory, or move it away, before it joins again"

    package init() {}

    /// True while the member takes part in Raft, which includes a quarantine.
    package var isRunning: Bool { haltReason == nil && !isStopped }

    package var isQuarantined: Bool { quarantineReason != nil }

    /// The error with which new calls fail, or nil if the member accepts them.
    var callError: ProposeError? {
        if isStopped { return .stopping }
        guard let reason = haltReason ?? quarantineReason else { return nil }
        return .halted(reason)
    }
}
