import HashTreeCollections
import Raft

/// Keeps a verifier that a restore or a recovery has left behind from joining this cluster automatically.
package struct RemovePreviousVerifier: AppliedChange {
    static let kind = ChangeKind("remove_previous_verifier", event: "cluster-previous-members-updated")
    var facts: ChangeFacts { .neutral }

    var name: String = ""

    init() {}

    package init(named name: String) { self.name = name }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("name", &name, .memberName, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/members", name) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.member(named: name) == nil else {
            throw CommandRefusal(.memberChanged, "the verifier has just joined again; repeat the removal")
        }
        guard let record = step.closePreviousMembers(named: name) else {
            throw CommandRefusal(.memberUnknown, "Cluster member not found")
        }
        if let token = step.state.joinToken(forMember: name), token.isForFollowing {
            step.remove(JoinTokenRecord.self, token.id)
        }
        return step.done(record.id.description)
    }
}

extension RemovedMemberRecord {
    /// True for a member that was left behind, until it is removed or another member takes its name.
    package var isOpen: Bool { isLeftBehind && closedIndex == .zero }
}

extension JoinTokenRecord {
    /// True for the token that the cluster itself creates for a previous verifier.
    var isForFollowing: Bool { admission.isForVerifiers && createdBy == "cluster" && trace.isEmpty }
}

extension Step {
    /// Closes the records of the members with this name that were left behind, and returns the newest one.
    mutating func closePreviousMembers(named name: String) -> RemovedMemberRecord? {
        let records: [RemovedMemberRecord] = state.previousMembers.filter { $0.name == name && $0.isOpen }
        for var record in records {
            record.closedIndex = index
            put(record)
        }
        return records.max { $0.index < $1.index }
    }
}
