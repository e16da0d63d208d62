import HashTreeCollections
import JOSE

/// Adds a key that signs tokens. The proposer has generated or imported it, and encrypted its private key.
package struct NewSigningKey: AppliedChange {
    static let kind = ChangeKind("add_signing_key", event: "key-created")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .recorded(.key)) }

    /// When the key begins to sign.
    package enum Start: Sendable, Equatable {
        /// The key signs immediately. This is safe at bootstrap, when there is no other member that could lack the key.
        case active
        /// The key is published first, and may be activated after this many seconds. Nil sets no minimum delay.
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
        // `start` is stored as two fields. It is rebuilt afterwards, because the visitor may be decoding.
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
            record.activate(at: now, tokenSecondsMax: step.state.settings.tokenSecondsMax)
        case .pending(let delaySeconds):
            if let delaySeconds { record.activateAfter = now + delaySeconds }
        }
        step.put(record)
        return step.done(kid)
    }
}
