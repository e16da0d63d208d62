/// Retires a key after `retiringSeconds`, or immediately if that is 0 or the key is still pending. An existing deadline
/// can only be moved earlier.
package struct RetireSigningKey: AppliedChange {
    static let kind = ChangeKind("retire_signing_key", event: "key-retired")
    var facts: ChangeFacts { .removal }

    package var kid = ""
    package var retiringSeconds: Int64 = 0

    init() {}

    package init(kid: String, retiringSeconds: Int64) {
        self.kid = kid
        self.retiringSeconds = retiringSeconds
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("kid", &kid, .key, shown: "key_id")
        visit("retiring_seconds", &retiringSeconds, .span, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("keys", kid) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let key = try step.signingKey(kid)
        let changed = key.retiring(after: retiringSeconds, now: step.now)
        if changed != key { step.put(changed) }
        // No tokens could be issued during the rest of the successor's delay.
        if key.state == .active, var successor = step.state.routineSuccessors(for: key.algorithm).last {
            successor.activateAfter = nil
            step.put(successor)
        }
        return step.done(kid)
    }
}
