import HashTreeCollections

/// Gives stored API keys the secrets that they got from rotations in another cluster.
package struct ImportKeyRotations: AppliedChange {
    static let kind = ChangeKind(
        "import_key_rotations", event: "tokens-rotated")
    var facts: ChangeFacts { ChangeFacts(access: .edited(narrows: replacesSecret), trust: .unchanged) }
    var recordsTrace: Bool { true }

    /// The new secrets of one key.
    ///
    /// A client before 0.7.0 can divide the secrets of a key among several requests, in any order.
    package struct Rotation: Sendable, Equatable, Record {
        fileprivate var id: String = ""
        /// For the audit log, which outlives the record.
        fileprivate var subject: String = ""
        /// The current secret that the proposer has seen.
        private var replacedHash = APIKeyHash()
        private var hash = APIKeyHash()
        private var lastFour: String?
        private var previousSecrets: [StoredAPIKey.PreviousSecret] = []
        /// True if one of `previousSecrets` has a SHA-512 hash.
        private var hasSHA512: Bool = false
        /// The expiry of a key that has awaited its current secret. Its stored expiry is the end of an overlap.
        private var expiresAt: Int64?
        /// True if the key has no further valid secrets.
        private var isComplete: Bool = false
        /// True if a key that has awaited its current secret keeps only the overlaps in `previousSecrets`.
        package var endsOtherOverlaps: Bool = false

        init() {}

        package init(of record: NamedTokenRecord, to secret: StoredAPIKey) {
            id = record.id
            subject = record.subject
            replacedHash = record.apiKey?.hash ?? APIKeyHash()
            hash = secret.hash
            lastFour = secret.lastFour
            previousSecrets = secret.previousSecrets
            isComplete = secret.isComplete
        }

        package init(of record: NamedTokenRecord, to key: ImportAPIKeys.Key) {
            self.init(of: record, to: key.secret)
            guard record.apiKey?.awaitsCurrentSecret == true else { return }
            hasSHA512 = key.secret.isSHA512
            expiresAt = key.expiresAt
        }

        /// Adds replaced secrets that have arrived without the current one.
        package init(of record: NamedTokenRecord, adding replaced: [ImportAPIKeys.Key]) {
            self.init(of: record, to: record.apiKey ?? StoredAPIKey())
            previousSecrets = replaced.map(\.asPreviousSecret)
            hasSHA512 = replaced.contains(where: \.secret.isSHA512)
        }

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("id", &id, .key)
            visit("subject", &subject, .text)
            visit("replaces", &replacedHash)
            visit("hash", &hash)
            visit("last_four", &lastFour, .key)
            visit("previous", &previousSecrets, absent: [], max: StateLimits.previousSecretsMax)
            visit("sha512", &hasSHA512, absent: false)
            visit("expires_at", &expiresAt, .time)
            visit("complete", &isComplete, absent: false)
            visit("ends_other_overlaps", &endsOtherOverlaps, absent: false, since: Feature.endedCredentials.level)
        }

        /// The issue time stays, so the new secret does not escape a revocation of the subject.
        fileprivate func apply(to step: inout Step) throws(CommandRefusal) {
            guard let old: NamedTokenRecord = step.state.namedTokens[id], let key: StoredAPIKey = old.apiKey else {
                throw CommandRefusal(.apiKeyUnknown)
            }
            let keepsCurrentSecret: Bool = hash == replacedHash
            // A concurrent import of the same file has applied this rotation.
            guard keepsCurrentSecret || key.hash != hash else { return }
            guard !step.state.isRevoked(apiKey: old) else { throw CommandRefusal(.apiKeyRevoked) }
            guard key.hash == replacedHash else { throw CommandRefusal.resourceChanged }
            try step.checkRoomToRevokeKey()

            var new: NamedTokenRecord = old
            if keepsCurrentSecret || expiresAt != nil { addOverlaps(to: &new, step) }
            if !keepsCurrentSecret { try replaceSecret(of: &new, step) }
            let overlapCount: Int = new.apiKey?.previousSecrets.count ?? 0
            guard overlapCount <= StateLimits.previousSecretsMax else { throw CommandRefusal(.overlapsFull) }
            // The caller may know the new secret, so the key also descends from the caller.
            try new.descend(from: step.trace)
            step.revokeSecrets(droppedFrom: old, in: new)
            step.put(new)
        }

        private func addOverlaps(to record: inout NamedTokenRecord, _ step: Step) {
            if hasSHA512 { record.token.apiKey?.isSHA512 = true }
            for secret in previousSecrets {
                if secret.hash == replacedHash {
                    record.token.apiKey?.awaitsCurrentSecret = true
                    record.token.expiresAt = min(record.expiresAt, secret.expiresAt)
                } else if step.state.outcome(ofAdding: secret, to: record, at: step.now) == .imported {
                    record.token.apiKey?.previousSecrets.append(secret)
                }
            }
        }

        private func replaceSecret(of record: inout NamedTokenRecord, _ step: Step) throws(CommandRefusal) {
            let isNewSecret: Bool =
                step.state.apiKey(withHash: hash) == nil && !step.state.revokedTokens.contains(hash.tokenID)
            guard var key: StoredAPIKey = record.apiKey, isNewSecret else { throw CommandRefusal.resourceChanged }
            if let expiresAt {
                let replaced = StoredAPIKey.PreviousSecret(
                    hash: key.hash, expiresAt: record.expiresAt, lastFour: key.lastFour)
                key.previousSecrets = ([replaced] + key.previousSecrets).filter { step.now < $0.expiresAt }
                if endsOtherOverlaps {
                    key.previousSecrets.removeAll { !previousSecrets.map(\.hash).contains($0.hash) }
                }
                record.token.expiresAt = expiresAt
            } else {
                key.previousSecrets = previousSecrets.compactMap { overlap(of: $0, in: record, step) }
            }
            key.hash = hash
            key.prefix = nil
            key.lastFour = lastFour
            key.awaitsCurrentSecret = false
            if isComplete { key.isComplete = true }
            record.token.apiKey = key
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
            return old.apiKey?.hash != new.apiKey?.hash || new.expiresAt < old.expiresAt
        }
    }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        for rotation in rotations { try rotation.apply(to: &step) }
        return step.done("")
    }
}

extension TrustState {
    /// Decides what an import does with a replaced secret of a stored key, if the request lacks the current secret.
    package func outcome(ofAdding secret: StoredAPIKey.PreviousSecret, to record: NamedTokenRecord, at now: Int64)
        -> ImportAPIKeys.Outcome
    {
        guard let key: StoredAPIKey = record.apiKey, !isRevoked(apiKey: record) else { return .revoked }
        if key.hashes.contains(secret.hash) { return .alreadyStored }
        if secret.expiresAt <= now { return .expired }
        let hasEnded: Bool = key.isComplete || revokedTokens.contains(secret.hash.tokenID)
        // A rotation in this cluster forgets a secret without revoking it.
        let wasRotatedHere: Bool = key.prefix != nil && key.hash.tokenID != record.id
        let belongsToOtherKey: Bool = apiKey(withHash: secret.hash).map { $0.id != record.id } ?? false
        return hasEnded || wasRotatedHere || belongsToOtherKey ? .revoked : .imported
    }
}
