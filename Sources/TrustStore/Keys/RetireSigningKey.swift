import HashTreeCollections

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
        if key.state == .active, step.state.supports(.promptSuccessors) { endDelays(of: key.algorithm, in: &step) }
        return step.done(kid)
    }

    /// No tokens could be issued during the rest of a routine rotation's delay.
    private func endDelays(of algorithm: SigningKeyAlgorithm, in step: inout Step) {
        let delayed: [SigningKeyRecord] = step.state.signingKeys.values.filter {
            $0.algorithm == algorithm && $0.state == .pending && $0.activateAfter != nil
        }
        for var key in delayed.sorted(by: { $0.kid < $1.kid }) {
            key.activateAfter = nil
            step.put(key)
        }
    }
}
