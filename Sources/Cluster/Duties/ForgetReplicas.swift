import EventLoop
import Logging
import Raft
import TrustStore

/// Starts removing replicas that have been offline for `forget_after_seconds`, and removes silent ephemeral
/// verifiers.
struct ForgetReplicas: Duty {
    private var offline: OfflineReplicas = OfflineReplicas()

    mutating func perform(_ round: inout Round) {
        let overdue: [MemberRecord] = offline.overdue(
            in: round.state, leader: round.identity.id, reportedAt: round.heardAt, now: round.now)
        for member in overdue where !member.isEphemeral { Self.beginRemoving(member, in: &round) }
        round.forget(overdue.filter(\.isEphemeral).map(\.id), haveStopped: false)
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
