import HashTreeCollections

/// Deletes the records of revoked API keys, which stay revoked permanently. The leader proposes it to make room.
package struct ForgetAPIKeys: AppliedChange {
    static let kind = ChangeKind("forget_api_keys", event: "tokens-forgotten")
    var facts: ChangeFacts { .removal }

    package static let countMax: Int = ImportAPIKeys.countMax

    private var tokenIDs: [String] = []
    /// For the audit log.
    private var subjects: [String] = []

    init() {}

    package init(tokenIDs: [String]) { self.tokenIDs = tokenIDs }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("token_ids", &tokenIDs, .keys(1...Self.countMax), max: Self.countMax)
        visit("subjects", &subjects, absent: [], max: Self.countMax)
    }

    mutating func nameSubject(in state: TrustState) { subjects = state.subjects(ofTokens: tokenIDs) }

    func tokenSubjects(in state: TrustState) -> [String] { subjects }

    func summarize(to writer: inout RecordWriter) { writer.putTokenIDs(tokenIDs) }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens") }

    /// Checks each key again, because its revocation may have been undone since the leader selected it.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        for id in tokenIDs {
            guard let key: NamedTokenRecord = step.state.namedTokens[id], key.apiKey != nil else { continue }
            if step.state.isPermanentlyRevoked(apiKey: key) {
                step.evictToken(id)
            } else if let revokedAt = KeyReclamation.oldRevocationTime(of: key, in: step.state, at: step.now) {
                step.evictToken(id)
                if !step.state.mayHaveDeletedKeys(revokedAt: revokedAt) {
                    step.put(KeyDeletionRecord(revokedThrough: revokedAt))
                }
            }
        }
        return step.done("")
    }
}

/// The time of the latest revocation whose API keys were deleted, although an undo would have restored them.
struct KeyDeletionRecord: TableRow {
    static let collection = StateCollection("key_deletions")
    fileprivate static let onlyKey: String = "latest"

    var revokedThrough: Int64 = 0

    var key: String { Self.onlyKey }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("revoked_through", &revokedThrough) }
}

extension TrustState {
    /// Whether undoing a revocation from this time may restore fewer API keys than it revoked.
    package func mayHaveDeletedKeys(revokedAt: Int64) -> Bool {
        guard let record = self[KeyDeletionRecord.self][KeyDeletionRecord.onlyKey] else { return false }
        return revokedAt <= record.revokedThrough
    }
}
