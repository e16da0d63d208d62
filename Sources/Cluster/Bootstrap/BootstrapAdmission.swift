import EventLoop
package import Logging
import Raft
import Synchronization
import TrustStore

/// Issues ordinary join tokens to processes that have proved that they know the cluster secret.
package final class BootstrapAdmission: Sendable {
    /// How the audit log names this kind of authorization.
    static let auditMethod = "cluster-secret"

    package let secret: ClusterSecret
    private let logger: Logger
    private let replacements = Mutex(ReplacementWatch())

    package init(secret: ClusterSecret, logger: Logger) {
        self.secret = secret
        self.logger = logger
    }

    /// If the name belongs to an unreachable member, that member is removed first. Its identity and vote are never reused.
    ///
    /// The caller has checked the proof.
    package func admit(_ name: String, from address: String?, through member: Member) async -> BootstrapResponse.Content
    {
        let actor = TrustStore.Actor(id: name, method: Self.auditMethod, address: address)
        do throws(ProposeError) {
            try await member.readBarrier()
            if let obstacle = await removeMember(named: name, by: actor, through: member) {
                return .notAdmitted(reason: obstacle)
            }
            return .admitted(try await member.createJoinToken(for: name, by: actor).token)
        } catch {
            return .notAdmitted(reason: Self.reason(error))
        }
    }

    /// - Returns: why the name is still in use, or nil when it is free.
    private func removeMember(named name: String, by actor: TrustStore.Actor, through member: Member) async -> String? {
        let members = await member.status().members
        guard let old = members.first(where: { $0.name == name }) else { return nil }
        guard replacements.withLock({ $0.mayReplace(old, among: members, now: .now()) }) else {
            if old.state == .online {
                return "a member named \(name) is still reachable; stop it, or give this member another --name"
            }
            let seconds: Int64 = ReplacementWatch.unreachableMin.components.seconds
            return "a member named \(name) exists; it is replaced after \(seconds) seconds without contact"
        }
        logger.notice(
            "removing an unreachable member, because a new member with its name is joining",
            metadata: ["member": "\(name)"])
        do throws(RemovalError) {
            try await member.removeMember(old.id, by: actor, timeout: Member.defaultTimeout)
            return nil
        } catch {
            return switch error {
            case .unknownMember: nil
            case .quorumAtRisk(let reason): reason
            case .notCommitted(let cause): Self.reason(cause)
            case .underWay: "the previous member named \(name) is being removed"
            case .takenBack: "an administrator canceled the removal of the previous member named \(name)"
            }
        }
    }

    private static func reason(_ error: ProposeError) -> String {
        switch error {
        case .noLeader, .outcomeUnknown, .notApplied:
            "the cluster has no quorum, so it cannot add or replace a member; start the other members. "
                + "If they are permanently lost, stop a remaining member and run `credence member recover` on it"
        case .refused(let refusal): "the cluster rejected the join: \(refusal.message)"
        default: "the cluster cannot add a member now (\(error)); run 'credence doctor' on a member"
        }
    }
}
