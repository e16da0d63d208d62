/// Removes an abandoned upload of a CRL. The command is rejected for an active CRL.
package struct RemoveRevocationList: AppliedChange {
    static let kind = ChangeKind("remove_revocation_list", event: "crl-dropped")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .added) }

    package var id = ""

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("id", &id, .key, shown: "list") }

    func subject(_ result: CommandResult?) -> Subject { Subject("crls") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        _ = try step.pendingList(id)
        step.forgetLists { $0.id == id }
        return step.done(id)
    }
}
