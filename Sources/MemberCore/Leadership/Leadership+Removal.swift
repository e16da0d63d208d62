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
        let hasReplacement = context.state.members.values.contains { candidate in
            guard candidate.id != member, !context.isVoter(candidate.id) else { return false }
            let mayBePromoted = candidate.role != .replica && !candidate.isLeaving
            return mayBePromoted && isOnline(candidate.id)
        }
        if hasReplacement { return nil }

        let majority = remaining.count / 2 + 1
        let reachable = remaining.filter(isOnline)
        guard reachable.count >= majority else {
            return
                "removing \(context.name(of: member)) would leave only \(reachable.count) of \(remaining.count) voters reachable, which is not "
                + "a quorum; first restart or remove \(context.names(of: remaining.filter { !isOnline($0) }))"
        }
        let impaired = reachable.filter { cannotCommit($0, reports, context) }
        guard reachable.count - impaired.count >= majority else {
            return
                "removing \(context.name(of: member)) would leave no quorum, because \(context.names(of: impaired)) cannot "
                + "commit changes; run `credence doctor`, and repair that first"
        }
        let detoured = reachable.filter { !impaired.contains($0) && reports.detour(to: $0, context) != nil }
        guard member == context.id || reachable.count - impaired.count - detoured.count >= majority else {
            return
                "removing \(context.name(of: member)) would leave no quorum, because this member has no direct link to "
                + "\(context.names(of: detoured)); repair that link first"
        }
        return nil
    }

    private static func cannotCommit(_ voter: MemberID, _ reports: ReportTable, _ context: MemberContext) -> Bool {
        if voter == context.id { return context.storageTrouble != nil || context.diskPace == .stalled }
        guard let trouble = reports.recent(of: voter, now: context.now)?.trouble else { return false }
        return !trouble.supportsQuorum
    }
}
