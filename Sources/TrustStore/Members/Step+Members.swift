import HashTreeCollections
import Raft

extension Step {
    func member(_ id: MemberID) throws(CommandRefusal) -> MemberRecord {
        guard let member = state.members[id] else { throw CommandRefusal(.memberUnknown, "Cluster member not found") }
        return member
    }

    func checkIsNotLast(_ member: MemberRecord) throws(CommandRefusal) {
        let others = state.members.values.filter { $0.id != member.id && !$0.isLeaving }
        guard !others.isEmpty else { throw CommandRefusal(.memberIsLast, "Member is the only member in the cluster") }
        guard others.contains(where: { $0.role != .replica }) else {
            throw CommandRefusal(
                .memberRole, "all other members are set to be replicas; set one of them to voter or automatic first")
        }
    }
}
