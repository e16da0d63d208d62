import HashTreeCollections
package import Instants
package import Raft
package import TrustStore

/// Finds the replicas and verifiers that a leader must remove because they have been offline for too long.
///
/// The time is measured on this leader's monotonic clock, from when it first saw the member at the earliest. A wall
/// clock jump or a cluster shutdown therefore does not count as time offline. Each term needs a new value.
package struct OfflineReplicas: Sendable {
    private static let ephemeralSilenceMax: Duration = .seconds(30)

    private var scans: Throttle = Throttle(.seconds(1))
    /// The time of each watched replica's last report, or when this leader started to watch it if that is later.
    private var silentSince: [MemberID: MonotonicInstant] = [:]

    package init() {}

    /// Returns the members to remove, sorted by ID. It scans once per second, and returns nothing in between.
    package mutating func overdue(
        in state: TrustState, leader: MemberID, reportedAt: [MemberID: MonotonicInstant], now: MonotonicInstant
    ) -> [MemberRecord] {
        guard scans.admits(now) else { return [] }
        let forgetAfterSeconds: Int64 = state.settings.forgetAfterSeconds
        let previous = exchange(&silentSince, with: [:])
        var overdue: [MemberRecord] = []
        for member in state.members.values {
            let isOtherReplica = member.role == .replica && !member.isLeaving && member.id != leader
            // A setting of zero disables the removal of offline replicas. Ephemeral verifiers have a fixed limit.
            let hasTimeLimit = forgetAfterSeconds > 0 || member.isEphemeral
            guard isOtherReplica, hasTimeLimit else { continue }

            var since: MonotonicInstant = previous[member.id] ?? now
            if let lastReport = reportedAt[member.id] { since = max(since, lastReport) }
            silentSince[member.id] = since

            let limit: Duration = member.isEphemeral ? Self.ephemeralSilenceMax : .seconds(forgetAfterSeconds)
            if now - since >= limit { overdue.append(member) }
        }
        return overdue.sorted { $0.id < $1.id }
    }
}
