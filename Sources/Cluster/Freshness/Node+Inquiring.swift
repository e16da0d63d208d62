import EventLoop
import Raft

/// Keeps the periods of reports, and the leader's pacing, out of how long `wait=everywhere` takes.
extension Node {
    /// A replica hears voters only, and lets the leader ask.
    func inquire() {
        guard run == .running, let index = inquiry.next(for: waiters.effects.indexes) else { return }
        guard !isReplica else {
            if let leader = core.leader { send(.accountsWanted(index), to: leader) }
            return
        }
        releasePaced()
        for member in connections.members {
            let isBehind = (news.reports[member]?.report.appliedIndex ?? .zero) < index
            // A leader that has the entry may still hold it back from others.
            guard isBehind || member == core.leader else { continue }
            if send(.reportWanted(index), to: member) { inquiry.asked(member) }
        }
    }

    func owe(reportOf index: LogIndex, to member: MemberID) {
        releasePaced()
        owedReports.owe(index, to: member)
        report(to: owedReports.takeDue(applied: appliedIndex), now: .now())
    }

    /// Waits in the replica's place, though not for a member that is gone. Not for an entry that is not committed either: no
    /// answer would come to the inquiry about that, and none would follow it.
    func owe(accountsOf index: LogIndex, to member: MemberID) {
        guard !isReplica, index <= core.commitIndex else { return }
        let until = MonotonicInstant.now() + AccountTable.patience
        waiters.effects.add(index, key: waiters.reads.makeKey(), until: until, inPlaceOf: member) { result in
            guard case .success = result else { return }
            self.report(to: member, now: .now())
            self.sendAccounts(to: member)
        }
        settleEffects(now: .now())
    }

    func sendAccounts(to member: MemberID) {
        send(.accounts(news.ownAccounts(now: .now()) + removals.accounts(now: .now())), to: member)
    }
}
