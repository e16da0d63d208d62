/// Deletes a key, which must be retired.
package struct RemoveSigningKey: AppliedChange {
    static let kind = ChangeKind("remove_signing_key", event: "key-deleted")
    var facts: ChangeFacts { .neutral }

    package var kid = ""

    init() {}

    package init(kid: String) { self.kid = kid }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("kid", &kid, .key, shown: "key_id") }

    func subject(_ result: CommandResult?) -> Subject { Subject("keys", kid) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let key = try step.signingKey(kid)
        guard key.state == .retired else {
            throw CommandRefusal(.signingKeyState, "the key is \(key.state.rawValue); retire it first")
        }
        step.remove(SigningKeyRecord.self, kid)
        return step.done(kid)
    }
}
