import EventLoop
import HashTreeCollections
import Logging
import Raft
import TrustStore

/// Starts removing replicas that have been offline for `forget_after_seconds`, and removes silent ephemeral
/// verifiers.
///
/// The time is measured on this leader's monotonic clock, from when it first saw the member at the earliest. A wall
/// clock jump or a cluster shutdown therefore does not count as time offline.
struct ForgetReplicas: Duty {
    static let ephemeralSilenceMax: Duration = .seconds(30)

    private var scans = Throttle(.seconds(1))
    /// The time of each watched replica's last report, or when this leader started to watch it if that is later.
    private var silentSince: [MemberID: MonotonicInstant] = [:]

    mutating func perform(_ round: inout Round) {
        let forgetAfterSeconds = round.state.settings.forgetAfterSeconds
        guard scans.admits(round.now) else { return }
        let previous = exchange(&silentSince, with: [:])
        var silentVerifiers: [MemberID] = []
        for member in round.state.members.values {
            let isOtherReplica = member.role == .replica && !member.isLeaving && member.id != round.identity.id
            // A setting of zero disables the removal of offline replicas. Ephemeral verifiers have a fixed limit.
            let hasTimeLimit = forgetAfterSeconds > 0 || member.isEphemeral
            guard isOtherReplica, hasTimeLimit else { continue }

            var since: MonotonicInstant = previous[member.id] ?? round.now
            if let reportedAt = round.heardAt[member.id] { since = max(since, reportedAt) }
            silentSince[member.id] = since

            let silence: Duration = round.now - since
            if member.isEphemeral {
                if silence >= Self.ephemeralSilenceMax { silentVerifiers.append(member.id) }
            } else if silence >= .seconds(forgetAfterSeconds) {
                Self.beginRemoving(member, in: &round)
            }
        }
        round.forget(silentVerifiers, haveStopped: false)
    }

    private static func beginRemoving(_ member: MemberRecord, in round: inout Round) {
        guard round.proposals.begin("forget \(member.id)", now: round.now) else { return }
        round.logger.notice("removing a replica that has been offline too long", metadata: ["member": "\(member.name)"])
        round.propose(ChangeMember(member.id, expectedVersion: member.version, isLeaving: true))
    }
}

extension Round {
    /// Proposes one change that removes ephemeral verifiers, except those whose removal may still take effect.
    ///
    /// - Parameter haveStopped: True if the verifiers are known to accept no more tokens. Otherwise, revocations wait
    ///   for them until they must be stale.
    mutating func forget(_ verifiers: [MemberID], haveStopped: Bool) {
        let due: [MemberID] = verifiers.sorted().prefix(ForgetVerifiers.countMax).filter {
            proposals.begin("forget \($0)", now: now)
        }
        if !due.isEmpty { propose(ForgetVerifiers(due, haveStopped: haveStopped)) }
    }
}
