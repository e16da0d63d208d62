import HashTreeCollections
import Raft

extension Step {
    /// Returns the member, or rejects the command.
    func member(_ id: MemberID) throws(CommandRefusal) -> MemberRecord {
        guard let member = state.members[id] else { throw CommandRefusal(.memberUnknown, "Cluster member not found") }
        return member
    }

    func checkIsUnused(memberName name: String) throws(CommandRefusal) {
        guard state.member(named: name) == nil else {
            throw CommandRefusal(.memberNameTaken, "The cluster already has a member with name: \(name)")
        }
    }

    /// The members that are not leaving, apart from `member`.
    func remainingMembers(besides member: MemberRecord) -> [MemberRecord] {
        state.members.values.filter { $0.id != member.id && !$0.isLeaving }
    }

    /// Rejects a removal that would leave no member that can vote.
    func checkIsNotLast(_ member: MemberRecord) throws(CommandRefusal) {
        let others = remainingMembers(besides: member)
        guard !others.isEmpty else { throw CommandRefusal(.memberIsLast, "Member is the only member in the cluster") }
        guard others.contains(where: { $0.role != .replica }) else {
            throw CommandRefusal(
                .memberRole, "all other members are set to be replicas; set one of them to voter or automatic first")
        }
    }
}
