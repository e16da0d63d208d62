import HashTreeCollections

/// Gives an API key a new secret. With an overlap, earlier overlaps continue. Without one, all earlier secrets end.
package struct RotateAPIKey: AppliedChange {
    static let kind = ChangeKind("rotate_api_key", event: "token-rotated", since: Feature.apiKeys.level)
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
        visit("subject", &keySubject, shown: true, since: 5)
    }

    mutating func nameSubject(in state: TrustState) { keySubject = state.namedTokens[id]?.subject }

    func repetition(in state: TrustState) -> Repetition {
        Repetition(changes: [RotateAPIKey(id: id, hash: hash, prefix: prefix, lastFour: lastFour, overlapSeconds: 0)])
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens", id) }

    /// The issue time stays, so a rotation never escapes a revocation of the subject.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard var record: NamedTokenRecord = step.state.namedTokens[id], var key: StoredAPIKey = record.apiKey else {
            throw CommandRefusal(.apiKeyUnknown)
        }
        // A newer step of the same principal would move the trace out of a revocation that covers it.
        guard !step.state.revokedTokens.contains(id), step.state.revocation(covering: record.trace) == nil,
            step.now < record.expiresAt
        else { throw CommandRefusal(.apiKeyEnded) }
        guard step.state.apiKey(withHash: hash) == nil else { throw .invalid("hash", "belongs to a stored key") }
        // The caller learns the new secret, so the key also descends from the caller.
        try record.descend(from: step.trace)
        var previous: [StoredAPIKey.PreviousSecret] = [
            .init(hash: key.hash, expiresAt: min(step.now + overlapSeconds, record.expiresAt))
        ]
        if step.state.supports(.severalPreviousSecrets) {
            previous[0].lastFour = key.lastFour
            previous += record.previousSecrets(at: step.now)
        }
        key.previousSecrets = overlapSeconds == 0 ? [] : previous
        guard key.previousSecrets.count <= StateLimits.previousSecretsMax else { throw CommandRefusal(.overlapsFull) }
        key.hash = hash
        key.prefix = prefix
        key.lastFour = lastFour
        record.token.apiKey = key
        step.put(record)
        return step.done(id)
    }
}
