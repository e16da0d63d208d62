import HashTreeCollections

/// Revokes a join token, and removes the ephemeral verifiers that joined with it.
package struct RemoveJoinToken: AppliedChange {
    static let kind = ChangeKind("remove_join_token", event: "cluster-token-deleted")
    var facts: ChangeFacts { .removal }

    package var id = ""

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("id", &id, .key) }

    func remnant(in state: TrustState) -> TrustChangeRecord? { state.remnant(named: state.joinTokens[id]?.memberName) }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.joinTokens[id] != nil else { throw JoinMember.unknownToken }
        step.remove(JoinTokenRecord.self, id)
        for member in step.state.ephemeralVerifiers(of: id) { step.remove(ephemeral: member) }
        return step.done(id)
    }
}
