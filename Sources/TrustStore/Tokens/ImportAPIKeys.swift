import HashTreeCollections

/// Stores API keys that another system issued. Applying it again changes nothing.
package struct ImportAPIKeys: AppliedChange {
    static let kind = ChangeKind("import_api_keys", event: "tokens-imported")
    var facts: ChangeFacts { .neutral }
    var recordsTrace: Bool { true }

    /// One key to import. It contains the hash of the secret, never the secret itself.
    package struct Key: Sendable, Equatable, Record {
        package internal(set) var secret = StoredAPIKey()
        package internal(set) var name: String = ""
        package internal(set) var subject: String = ""
        package internal(set) var scopes: [String] = []
        package internal(set) var audiences: [String] = []
        package internal(set) var expiresAt: Int64 = 0
        /// The ID of a rotated key, which does not follow from its current secret.
        private var rotatedID: String?

        init() {}

        package init(
            _ secret: StoredAPIKey, name: String, subject: String, scopes: [String], audiences: [String],
            expiresAt: Int64
        ) {
            self.secret = secret
            self.name = name
            self.subject = subject
            self.scopes = scopes
            self.audiences = audiences
            self.expiresAt = expiresAt
        }

        package var hash: APIKeyHash { secret.hash }
        package var id: String { rotatedID ?? hash.tokenID }
        package var isRotated: Bool { rotatedID != nil }

        /// The same key as the result of rotations.
        ///
        /// - Parameter replaced: The key with each of its replaced secrets, and with the end of that overlap as the expiry.
        package func rotated(id: String, replacing replaced: [Key]) -> Key {
            var key: Key = self
            key.rotatedID = id
            key.secret.isSHA512 = ([self] + replaced).contains(where: \.secret.isSHA512)
            key.secret.previousSecrets = replaced.map(\.asPreviousSecret)
            return key
        }

        /// The secret of a key whose expiry is the end of an overlap.
        package var asPreviousSecret: StoredAPIKey.PreviousSecret {
            StoredAPIKey.PreviousSecret(hash: hash, expiresAt: expiresAt, lastFour: secret.lastFour)
        }

        /// The same key, if no other request has further secrets of it.
        package var complete: Key {
            var key: Key = self
            key.secret.isComplete = true
            return key
        }

        /// The same key, if its secret is a replaced one.
        package var awaitingCurrentSecret: Key {
            var key: Key = self
            key.secret.awaitsCurrentSecret = true
            return key
        }

        /// Throws if the key exceeds the role's limits. Without a role, every key passes.
        package func check(against role: RoleRecord?, at now: Int64) throws(CommandRefusal) {
            try role?.checkToken(subject: subject, scopes: scopes, audiences: audiences, seconds: expiresAt - now)
        }

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("api_key", &secret)
            visit("name", &name, .text)
            visit("subject", &subject, .text)
            visit("scopes", &scopes, .scopes)
            visit("audiences", &audiences, max: StateLimits.audiencesMax)
            visit("expires_at", &expiresAt, .time, absent: StoredAPIKey.neverExpiresAt)
            visit("id", &rotatedID, .key)
        }

        func checkWhole() throws(CommandRefusal) {
            try StoredAPIKey.checkGrant(scopes: scopes, audiences: audiences)
            // No key is disabled when it is imported, and only a rotated one has replaced secrets.
            let isImportable: Bool = isRotated ? secret.disabled == nil : secret.isNew
            guard isImportable else { throw .invalid("previous", "must be empty") }
        }

        /// An allowance for the field names, the hash and the other fields of a fixed size.
        private static let fixedBytesMax: Int = 240
        /// The same for each replaced secret, and for the ID of a rotated key.
        private static let secretBytesMax: Int = 128

        /// An upper estimate of the length of the encoded key.
        fileprivate var encodedBytesMax: Int {
            var total: Int = Self.fixedBytesMax + 2 * (secret.metadata?.count ?? 0)
            if isRotated { total += Self.secretBytesMax * secret.hashes.count }
            for text in scopes + audiences + [name, subject] {
                // Escaping can double a string. Two quotes and a comma surround it.
                total += 2 * text.utf8.count + 3
            }
            return total
        }

        /// The stored form of the key. Its issue time is the time of the import.
        fileprivate func token(importedAt now: Int64) -> RecordToken {
            var token = RecordToken(
                id: id, name: name, subject: subject, scopes: scopes, keyID: "", issuedAt: now, expiresAt: expiresAt)
            token.audiences = audiences
            token.apiKey = secret
            return token
        }
    }

    /// What an import does with one secret.
    package enum Outcome: Int, Sendable, CaseIterable {
        case imported, alreadyStored, revoked, expired
    }

    /// The cluster loop applies one entry without a pause, so this bounds how long a heartbeat waits.
    package static let countMax: Int = 500
    /// Leaves room for the envelope and the actor's trace.
    static let bytesMax: Int = Proposal.encodedBytesMax - (32 << 10)

    package private(set) var keys: [Key] = []
    /// The role that gets the keys. Nil if they belong to no role.
    private var roleID: String?

    init() {}

    /// Divides the keys among changes that each fit into one log entry.
    package static func parts(of keys: [Key], roleID: String? = nil) -> [ImportAPIKeys] {
        batches(of: keys, size: \.encodedBytesMax).map { batch in
            var part = ImportAPIKeys()
            part.keys = batch
            part.roleID = roleID
            return part
        }
    }

    /// Divides the elements, in order, into batches of at most `countMax` elements and `bytesMax` bytes.
    static func batches<Element>(of elements: [Element], size: (Element) -> Int) -> [[Element]] {
        var batches: [[Element]] = []
        var batch: [Element] = []
        var batchBytes: Int = 0
        for element in elements {
            let elementBytes: Int = size(element)
            let fits: Bool = batch.count < countMax && batchBytes + elementBytes <= bytesMax
            if !fits, !batch.isEmpty {
                batches.append(batch)
                batch = []
                batchBytes = 0
            }
            batch.append(element)
            batchBytes += elementBytes
        }
        if !batch.isEmpty { batches.append(batch) }
        return batches
    }

    /// The number of secrets with each outcome, in the order of `Outcome.allCases`.
    package static func counts(in result: CommandResult) -> [Int] {
        result.id.split(separator: " ").compactMap { Int($0) }
    }

    /// Decides what an import at `now` does with the key.
    package static func outcome(of key: Key, in state: TrustState, at now: Int64) -> Outcome {
        let keyID: String = key.id
        let stored: NamedTokenRecord? = state.apiKey(withHash: key.hash) ?? state.namedTokens[keyID]
        let id: String = stored?.id ?? keyID
        if state.revokedTokens.contains(id) { return .revoked }
        if let stored {
            // The outcomes are replicated, and earlier versions count a key under a broader revocation as already stored.
            let isRevoked: Bool = state.follows(.revokedImportOutcomes) && state.isRevoked(apiKey: stored)
            return isRevoked ? .revoked : .alreadyStored
        }
        if key.isRotated, state.revokedTokens.contains(key.hash.tokenID) { return .revoked }
        if key.expiresAt <= now { return .expired }
        return isBroadlyRevoked(key, in: state, at: now) ? .revoked : .imported
    }

    /// Decides what an import does with a replaced secret. It is stored only together with the key's current secret.
    package static func outcome(
        of secret: StoredAPIKey.PreviousSecret, afterCurrent current: Outcome, in state: TrustState, at now: Int64
    ) -> Outcome {
        if current == .revoked || current == .expired { return current }
        // A key's first secret finds the key even after it has ended.
        let stored: StoredAPIKey? = state.apiKey(withHash: secret.hash)?.apiKey
        if stored?.hashes.contains(secret.hash) == true { return .alreadyStored }
        if state.revokedTokens.contains(secret.hash.tokenID) { return .revoked }
        if secret.expiresAt <= now { return .expired }
        return current == .imported && stored == nil ? .imported : .revoked
    }

    private static func isBroadlyRevoked(_ key: Key, in state: TrustState, at now: Int64) -> Bool {
        guard !state.broadRevocations.isEmpty else { return false }
        // An imported key may be older than any revocation of its subject, so every such revocation covers it.
        if state.broadRevocations[RevocationTarget.name(ofSubject: key.subject)] != nil { return true }
        return state.revocationOfEverything(forAPIKey: true)?.target.covers(issueTime: now) == true
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("keys", &keys, max: Self.countMax)
        visit("role_id", &roleID, .key, shown: true)
    }

    func tokenSubjects(in state: TrustState) -> [String] { keys.map(\.subject) }

    func checkWhole() throws(CommandRefusal) {
        guard (1...Self.countMax).contains(keys.count) else {
            throw .invalid("keys", "must hold 1 to \(Self.countMax) keys")
        }
    }

    func summarize(to writer: inout RecordWriter) { writer.putTokenIDs(keys.lazy.map(\.id)) }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens") }

    /// The result's ID holds the number of secrets with each outcome. `counts(in:)` reads it.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var counts = [Int](repeating: 0, count: Outcome.allCases.count)
        let role: RoleRecord? = try roleID.map(step.state.role(withID:))
        for var key in keys {
            let outcome: Outcome = Self.outcome(of: key, in: step.state, at: step.now)
            counts[outcome.rawValue] += 1
            for secret in exchange(&key.secret.previousSecrets, with: []) {
                let ofSecret: Outcome = Self.outcome(of: secret, afterCurrent: outcome, in: step.state, at: step.now)
                counts[ofSecret.rawValue] += 1
                if ofSecret == .imported { key.secret.previousSecrets.append(secret) }
            }
            guard outcome == .imported else { continue }
            try key.check(against: role, at: step.now)
            try step.checkRoomToRevokeKey()
            try step.makeRoomForToken()
            let record = NamedTokenRecord(
                token: key.token(importedAt: step.now), createdAt: step.now, createdBy: step.author, trace: step.trace,
                roleID: roleID)
            step.put(record)
        }
        return step.done(counts.map(String.init).joined(separator: " "))
    }
}
