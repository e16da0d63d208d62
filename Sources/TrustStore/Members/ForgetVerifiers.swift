import HashTreeCollections
package import Raft

/// Removes ephemeral verifiers. Only the leader proposes it.
package struct ForgetVerifiers: AppliedChange {
    static let kind = ChangeKind("forget_verifiers", event: "cluster-verifiers-forgotten", since: 5)
    var facts: ChangeFacts { .neutral }

    /// Member IDs. Those that are not ephemeral verifiers are ignored.
    var members: [String] = []
    /// True if the verifiers are known to accept no more tokens. Otherwise, each leaves a `RemovedMemberRecord`, for
    /// which revocations wait.
    var haveStopped: Bool = false

    package static let countMax: Int = 256

    init() {}

    package init(_ members: [MemberID], haveStopped: Bool) {
        self.members = members.map(\.description)
        self.haveStopped = haveStopped
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("members", &members, .keys(1...Self.countMax), shown: true, max: Self.countMax)
        visit("have_stopped", &haveStopped, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/members") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        for id in members.compactMap({ MemberID($0) }) {
            if let member = step.state.members[id], member.isEphemeral {
                if haveStopped {
                    step.remove(MemberRecord.self, id)
                } else {
                    step.remove(ephemeral: member)
                }
            } else if haveStopped, step.state.removedMembers[id]?.isEphemeral == true {
                step.remove(RemovedMemberRecord.self, id)
            }
        }
        return step.done("")
    }
}

extension Step {
    /// Removes an ephemeral verifier that may still be running, and keeps a record of it.
    mutating func remove(ephemeral member: MemberRecord) {
        remove(MemberRecord.self, member.id)
        put(RemovedMemberRecord(member, at: now, keepUntil: now, index: index))
    }
}
