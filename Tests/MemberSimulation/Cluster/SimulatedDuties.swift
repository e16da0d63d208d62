import MemberCore
import Raft
import TrustStore

/// Stands in for the leader's duties that remove members. The production `OfflineReplicas` decides when.
struct SimulatedDuties {
    private var term = Term.zero
    private var offline = OfflineReplicas()
    private var stopProposals = Throttle(.seconds(2))

    mutating func changes(_ inputs: DutyInputs, on leader: MemberProcess) -> [any Change] {
        if exchange(&term, with: inputs.term) != inputs.term { offline = OfflineReplicas() }
        var changes: [any Change] = []
        if let member = inputs.memberToRemove {
            changes.append(
                RemoveMember(
                    member, keepUntil: SimulatedTokens.expiresAt, appliedIndex: inputs.applied[member],
                    in: leader.view.state))
        }
        if !inputs.stoppedVerifiers.isEmpty, stopProposals.admits(inputs.now) {
            changes.append(ForgetVerifiers(inputs.stoppedVerifiers, haveStopped: true))
        }
        let overdue = offline.overdue(
            in: leader.view.state, leader: leader.machine.id, reportedAt: inputs.reportedAt, now: inputs.now)
        for member in overdue {
            if member.isEphemeral {
                let isRunning = leader.cluster.machines[member.id.slot].process != nil
                if isRunning { leader.cluster.coverage.note(.runningVerifierForgotten) }
                changes.append(ForgetVerifiers([member.id], haveStopped: false))
            } else {
                changes.append(ChangeMember(member.id, expectedVersion: member.version, isLeaving: true))
            }
        }
        return changes
    }
}
