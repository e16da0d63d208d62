import HashTreeCollections
package import Raft

/// Removes ephemeral verifiers. Only the leader puts it in the log.
///
/// A verifier that is known to have stopped is removed in one step. An unreachable verifier may still accept tokens, so
/// it takes two. The first change replaces its member record with a `RemovedMemberRecord`. The second change deletes
/// that record once the verifier is too stale to accept tokens.
package struct ForgetVerifiers: AppliedChange {
    static let kind = ChangeKind("forget_verifiers", event: "cluster-verifiers-forgotten")
    var facts: ChangeFacts { .neutral }

    /// Member IDs. An ID is ignored unless it belongs to a current or a removed ephemeral verifier.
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
                // An earlier change removed this verifier while it could still accept tokens. Revocations no longer
                // need to wait for it, so its record is deleted.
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
        // `keepUntil` has no effect for an ephemeral verifier. Its record is kept until a `ForgetVerifiers` with
        // `haveStopped` names it.
        put(RemovedMemberRecord(member, at: now, keepUntil: now, index: index))
    }
}
