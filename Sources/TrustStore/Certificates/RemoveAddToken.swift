import HashTreeCollections

/// Revokes an enrollment token that has not been redeemed.
package struct RemoveAddToken: AppliedChange {
    static let kind = ChangeKind("remove_add_token", event: "certificate-token-deleted")
    var facts: ChangeFacts { .removal }

    package var id = ""

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("id", &id, .key) }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.addTokens[id] != nil else {
            throw CommandRefusal(.addTokenUnknown, "Operation not found")
        }
        step.remove(AddTokenRecord.self, id)
        return step.done(id)
    }
}
