import HashTreeCollections

/// Gives an API key a new secret.
///
/// With an overlap, the replaced secret stays valid for that long, and the overlaps of earlier rotations continue.
/// Without an overlap, all earlier secrets are rejected immediately.
package struct RotateAPIKey: AppliedChange, ConditionalTokenChange {
    static let kind = ChangeKind("rotate_api_key", event: "token-rotated")
    static let refusesFirst: Bool = true
    var facts: ChangeFacts { .removal }
    var recordsTrace: Bool { true }

    package private(set) var id: String = ""
    package private(set) var hash = APIKeyHash()
    private var prefix: String = ""
    private var lastFour: String = ""
    /// How long the replaced secret stays valid.
    private var overlapSeconds: Int64 = 0
    /// For the audit log, which outlives the record.
    private var keySubject: String?
    package var expectedValues: [UInt8]?

    init() {}

    package init(id: String, hash: APIKeyHash, prefix: String, lastFour: String, overlapSeconds: Int64) {
        self.id = id
        self.hash = hash
        self.prefix = prefix
        self.lastFour = lastFour
        self.overlapSeconds = overlapSeconds
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key, shown: "token_id")
        visit("hash", &hash)
        visit("prefix", &prefix, .key, shown: true)
        visit("last_four", &lastFour, .key, shown: true)
        visit("overlap_seconds", &overlapSeconds, .span, shown: true)
        visit("subject", &keySubject, shown: true)
        visit("expected_values", &expectedValues, max: Self.expectedBytesMax)
    }

    mutating func nameSubject(in state: TrustState) { keySubject = state.namedTokens[id]?.subject }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens", id) }

    /// The issue time stays, so a rotation never escapes a revocation of the subject.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard var record: NamedTokenRecord = step.state.namedTokens[id], var key: StoredAPIKey = record.apiKey else {
            throw CommandRefusal(.apiKeyUnknown)
        }
        try checkValues(of: record)
        guard !Self.hasEnded(record, in: step) else { throw CommandRefusal(.apiKeyEnded) }
        guard step.state.apiKey(withHash: hash) == nil else { throw .invalid("hash", "belongs to a stored key") }
        // The caller learns the new secret, so the key also descends from the caller.
        try record.descend(from: step.trace)
        key.previousSecrets = previousSecrets(replacing: key, of: record, in: step)
        guard key.previousSecrets.count <= StateLimits.previousSecretsMax else { throw CommandRefusal(.overlapsFull) }
        key.hash = hash
        key.prefix = prefix
        key.lastFour = lastFour
        key.awaitsCurrentSecret = false
        record.token.apiKey = key
        step.put(record)
        return step.done(id)
    }

    /// Whether the key has expired, or is revoked by its ID or as a descendant. A revocation of the subject does not
    /// prevent a rotation, because it covers the new secret too.
    private static func hasEnded(_ record: NamedTokenRecord, in step: Step) -> Bool {
        if step.state.revokedTokens.contains(record.id) { return true }
        // A rotation adds the caller to the trace. A newer step of the same principal would move the trace out of a
        // revocation that covers it.
        if step.state.revocation(covering: record.trace) != nil { return true }
        return record.expiresAt <= step.now
    }

    /// The secrets that stay valid after the rotation, newest first.
    private func previousSecrets(
        replacing key: StoredAPIKey, of record: NamedTokenRecord, in step: Step
    ) -> [StoredAPIKey.PreviousSecret] {
        guard overlapSeconds != 0 else { return [] }
        let overlapEndsAt: Int64 = min(step.now + overlapSeconds, record.expiresAt)
        var replaced = StoredAPIKey.PreviousSecret(hash: key.hash, expiresAt: overlapEndsAt)
        guard step.state.follows(.severalPreviousSecrets) else { return [replaced] }
        replaced.lastFour = key.lastFour
        return [replaced] + record.previousSecrets(at: step.now)
    }
}
