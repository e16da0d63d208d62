import HashTreeCollections
import Instants
import Raft
import TrustStore

extension Leadership {
    /// Returns an explanation if removing a voter would leave no quorum, as far as this member knows. Raft checks the
    /// change again on the leader.
    static func obstacle(toRemoving member: MemberID, _ reports: ReportTable, _ context: MemberContext) -> String? {
        func isOnline(_ id: MemberID) -> Bool { id == context.id || reports.recent(of: id, now: context.now) != nil }
        guard context.isVoter(member) else { return nil }
        let voters = context.raft.configuration.voters
        let offline = voters.filter { !isOnline($0) }
        guard offline.count * 2 < voters.count else {
            return
                "\(offline.count) of \(voters.count) voters are unreachable, so the cluster has no quorum and cannot remove a member; start \(context.names(of: offline)). "
                + "If they are permanently lost, stop this member and run `credence member recover` on it. That loses any changes that only they had, including revocations"
        }
        let remaining = voters.filter { $0 != member && context.state.members[$0]?.isLeaving != true }
        // The state machine rejects the removal of the last voter with its own message.
        guard !remaining.isEmpty else { return nil }
        let reachable = remaining.filter(isOnline)
        let hasReplacement = context.state.members.values.contains {
            $0.id != member && !context.isVoter($0.id) && $0.role != .replica && !$0.isLeaving && isOnline($0.id)
        }
        if hasReplacement { return nil }
        if reachable.count > remaining.count / 2 {
            let unable: [MemberID] = reachable.filter {
                $0 == context.id
                    ? context.storageTrouble != nil
                    : reports.recent(of: $0, now: context.now)?.trouble?.supportsQuorum == false
            }
            if reachable.count - unable.count > remaining.count / 2 { return nil }
            return
                "removing \(context.name(of: member)) would leave no quorum, because \(context.names(of: unable)) cannot "
                + "commit changes; run `credence doctor`, and repair that first"
        }
        return
            "removing \(context.name(of: member)) would leave only \(reachable.count) of \(remaining.count) voters reachable, which is not "
            + "a quorum; first restart or remove \(context.names(of: remaining.filter { !isOnline($0) }))"
    }
}
