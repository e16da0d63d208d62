import HashTreeCollections

/// Gives stored API keys the secrets that they got from rotations in another cluster.
package struct ImportKeyRotations: AppliedChange {
    static let kind = ChangeKind(
        "import_key_rotations", event: "tokens-rotated", since: Feature.importedRotations.level)
    var facts: ChangeFacts { ChangeFacts(access: .edited(narrows: replacesSecret), trust: .unchanged) }
    var recordsTrace: Bool { true }

    /// The new secrets of one key.
    package struct Rotation: Sendable, Equatable, Record {
        fileprivate var id: String = ""
        /// For the audit log, which outlives the record.
        fileprivate var subject: String = ""
        /// The current secret that the proposer has seen.
        private var replacedHash = APIKeyHash()
        private var hash = APIKeyHash()
        private var lastFour: String?
        private var previousSecrets: [StoredAPIKey.PreviousSecret] = []

        init() {}

        package init(of record: NamedTokenRecord, to secret: StoredAPIKey) {
            id = record.id
            subject = record.subject
            replacedHash = record.apiKey?.hash ?? APIKeyHash()
            hash = secret.hash
            lastFour = secret.lastFour
            previousSecrets = secret.previousSecrets
        }

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("id", &id, .key)
            visit("subject", &subject, .text)
            visit("replaces", &replacedHash)
            visit("hash", &hash)
            visit("last_four", &lastFour, .key)
            visit("previous", &previousSecrets, absent: [], max: StateLimits.previousSecretsMax)
        }

        /// The issue time stays, so the new secret does not escape a revocation of the subject.
        fileprivate func apply(to step: inout Step) throws(CommandRefusal) {
            guard let old: NamedTokenRecord = step.state.namedTokens[id], var key: StoredAPIKey = old.apiKey else {
                throw CommandRefusal(.apiKeyUnknown)
            }
            // A concurrent import of the same file has applied this rotation.
            guard key.hash != hash else { return }
            guard !step.state.isRevoked(apiKey: old) else { throw CommandRefusal(.apiKeyRevoked) }
            let isNewSecret: Bool =
                step.state.apiKey(withHash: hash) == nil && !step.state.revokedTokens.contains(hash.tokenID)
            guard key.hash == replacedHash, isNewSecret else { throw CommandRefusal.resourceChanged }
            try step.checkRoomToRevokeKey()

            key.previousSecrets = previousSecrets.compactMap { overlap(of: $0, in: old, step) }
            key.hash = hash
            key.prefix = nil
            key.lastFour = lastFour
            var new: NamedTokenRecord = old
            new.token.apiKey = key
            // The caller may know the new secret, so the key also descends from the caller.
            try new.descend(from: step.trace)
            step.revokeSecrets(droppedFrom: old, in: new)
            step.put(new)
        }

        /// A replaced secret as it is stored, or nil if it is left out. An import never extends or restores an overlap.
        private func overlap(of secret: StoredAPIKey.PreviousSecret, in record: NamedTokenRecord, _ step: Step)
            -> StoredAPIKey.PreviousSecret?
        {
            if secret.hash == replacedHash { return secret }
            if var stored = record.apiKey?.previousSecrets.first(where: { $0.hash == secret.hash }) {
                stored.expiresAt = min(stored.expiresAt, secret.expiresAt)
                return stored
            }
            let outcome = ImportAPIKeys.outcome(of: secret, afterCurrent: .imported, in: step.state, at: step.now)
            return outcome == .imported ? secret : nil
        }
    }

    private var rotations: [Rotation] = []

    init() {}

    /// Divides the rotations among changes that each fit into one log entry.
    package static func parts(of rotations: [Rotation]) -> [ImportKeyRotations] {
        // A comma follows each encoded rotation.
        let batches: [[Rotation]] = ImportAPIKeys.batches(of: rotations) { RecordEncoder.encode($0).count + 1 }
        return batches.map { batch in
            var part = ImportKeyRotations()
            part.rotations = batch
            return part
        }
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("rotations", &rotations, max: ImportAPIKeys.countMax)
    }

    func summarize(to writer: inout RecordWriter) { writer.putTokenIDs(rotations.map(\.id)) }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens") }

    func tokenSubjects(in state: TrustState) -> [String] { rotations.map(\.subject) }

    private func replacesSecret(from before: TrustState, to after: TrustState) -> Bool {
        rotations.contains { rotation in
            guard let old = before.namedTokens[rotation.id], let new = after.namedTokens[rotation.id] else {
                return false
            }
            return old.apiKey?.hash != new.apiKey?.hash
        }
    }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        for rotation in rotations { try rotation.apply(to: &step) }
        return step.done("")
    }
}
