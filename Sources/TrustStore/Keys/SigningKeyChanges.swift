import HashTreeCollections
import JOSE

package struct NewSigningKey: AppliedChange {
    static let kind = ChangeKind("add_signing_key", event: "key-created")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .recorded(.key)) }

    package enum Start: Sendable, Equatable {
        /// The key signs immediately. This is safe at bootstrap, when there is no other member that could lack the key.
        case active
        /// The key is published first, and may be activated after this many seconds.
        case pending(activateInSeconds: Int64?)
    }

    package var kid = ""
    package var algorithm = SigningKeyAlgorithm.es256
    /// SPKI. Nil if and only if this is an HMAC key.
    package var publicKey: [UInt8]?
    package var sealedPrivateKey: [UInt8] = []
    package var start = Start.active

    init() {}

    package init(
        kid: String, algorithm: SigningKeyAlgorithm, publicKey: [UInt8]?, sealedPrivateKey: [UInt8], start: Start
    ) {
        self.kid = kid
        self.algorithm = algorithm
        self.publicKey = publicKey
        self.sealedPrivateKey = sealedPrivateKey
        self.start = start
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("kid", &kid, .key, shown: "key_id")
        visit("algorithm", &algorithm, shown: true)
        visit("public_key", &publicKey, .blob)
        visit("sealed_private_key", &sealedPrivateKey, .blob)
        var isActive = start == .active
        var seconds: Int64? = if case .pending(let seconds) = start { seconds } else { nil }
        visit("active", &isActive)
        visit("activate_in_seconds", &seconds, .span)
        start = isActive ? .active : .pending(activateInSeconds: seconds)
    }

    func checkWhole() throws(CommandRefusal) {
        guard algorithm.hasPublicKey == (publicKey != nil) else {
            throw .invalid("public_key", algorithm.hasPublicKey ? "is required" : "must be absent for an HMAC key")
        }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("keys", kid) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.signingKeys[kid] == nil else {
            throw CommandRefusal(.signingKeyExists, "a signing key with this kid exists")
        }
        // A user might unknowingly import a key that was revoked and deleted.
        guard step.state.broadRevocations[RevocationTarget.key(kid: kid).name] == nil else {
            throw CommandRefusal(.signingKeyState, "a key with this kid was revoked, and never signs or verifies again")
        }
        try step.checkSealing(sealedPrivateKey)
        try step.checkRoom(step.state.signingKeys.count, below: StateLimits.signingKeysMax, "signing keys")
        let now = step.now
        var record = SigningKeyRecord(
            kid: kid, algorithm: algorithm, publicKey: publicKey, sealedPrivateKey: sealedPrivateKey, createdAt: now)
        switch start {
        case .active:
            record.state = .active
            record.activatedAt = now
            record.tokenSecondsMax = step.state.settings.tokenSecondsMax
        case .pending(let seconds): record.activateAfter = seconds.map { now + $0 }
        }
        step.put(record)
        return step.done(kid)
    }
}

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
            key.state = .active
            key.activatedAt = step.now
            key.tokenSecondsMax = step.state.settings.tokenSecondsMax
            step.put(key)
        }
        // Sorted, because the order of a hash map differs from process to process.
        let others = step.state.signingKeys.values
            .filter { $0.algorithm == key.algorithm && $0.state == .active && $0.kid != kid }
            .sorted { $0.kid < $1.kid }
        for other in others {
            step.put(other.retiring(after: max(retiringSeconds, other.tokenSecondsMax), now: step.now))
        }
        return step.done(kid)
    }
}

/// Retires a key after `retiringSeconds`, or immediately if that is 0. An existing deadline can only be moved earlier.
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

    func repetition(in state: TrustState) -> Repetition { .implied }

    func subject(_ result: CommandResult?) -> Subject { Subject("keys", kid) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let key = try step.signingKey(kid)
        let changed = key.retiring(after: retiringSeconds, now: step.now)
        if changed != key { step.put(changed) }
        return step.done(kid)
    }
}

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

extension SigningKeyRecord {
    /// Returns the key as retiring or retired. It verifies until its existing deadline or `seconds` from now, whichever
    /// is earlier. A pending key has signed nothing, so it is retired immediately.
    fileprivate func retiring(after seconds: Int64, now: Int64) -> SigningKeyRecord {
        guard state != .retired else { return self }
        var changed = self
        let end = min(retireAfter ?? Int64.max, now + seconds)
        changed.retireAfter = end
        changed.retiringAt = retiringAt ?? now
        if end <= now || state == .pending {
            changed.state = .retired
            changed.retireAfter = min(end, now)
            changed.retiredAt = now
        } else {
            changed.state = .retiring
        }
        return changed
    }
}

extension Step {
    fileprivate func signingKey(_ kid: String) throws(CommandRefusal) -> SigningKeyRecord {
        guard let key = state.signingKeys[kid] else { throw CommandRefusal(.signingKeyUnknown, "no such signing key") }
        return key
    }

    /// Raises the maximum token lifetime that is recorded for each active key.
    mutating func tokensMayLive(for seconds: Int64) {
        let keys = state.signingKeys.values.filter { $0.state == .active && $0.tokenSecondsMax < seconds }.sorted {
            $0.kid < $1.kid
        }
        for key in keys {
            var changed = key
            changed.tokenSecondsMax = seconds
            put(changed)
        }
    }
}
