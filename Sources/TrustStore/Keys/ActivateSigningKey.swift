import HashTreeCollections
import Raft

/// Activates a key. The other active keys of its algorithm stop signing. They keep verifying for `retiringSeconds`, or
/// for the maximum lifetime of their tokens if that is longer.
package struct ActivateSigningKey: AppliedChange {
    static let kind = ChangeKind("activate_signing_key", event: "key-activated")
    var facts: ChangeFacts { .neutral }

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
        var key = try step.signingKey(kid)
        switch key.state {
        case .retiring, .retired:
            throw CommandRefusal(.signingKeyState, "the key is \(key.state.rawValue); a key never signs again")
        case .active: break
        case .pending:
            if let earliest = key.activateAfter, step.now < earliest {
                throw CommandRefusal(.signingKeyTooEarly, "the key may be activated in \(earliest - step.now) s")
            }
            // An older pending key would replace this one later. It becomes active now, and so is replaced below.
            for var older in step.state.routineSuccessors(for: key.algorithm) where older.version < key.version {
                older.activate(at: step.now, tokenSecondsMax: step.state.settings.tokenSecondsMax)
                step.put(older)
            }
            key.activate(at: step.now, tokenSecondsMax: step.state.settings.tokenSecondsMax)
            step.put(key)
        }
        retireOtherActiveKeys(of: key.algorithm, in: &step)
        return step.done(kid)
    }

    private func retireOtherActiveKeys(of algorithm: SigningKeyAlgorithm, in step: inout Step) {
        // Sorted, because the order of a hash map differs from process to process.
        let replacedKeys = step.state.signingKeys.values
            .filter { $0.algorithm == algorithm && $0.state == .active && $0.kid != kid }
            .sorted { $0.kid < $1.kid }
        for key in replacedKeys {
            let seconds = max(retiringSeconds, key.tokenSecondsMax)
            step.put(key.retiring(after: seconds, now: step.now))
        }
    }
}
