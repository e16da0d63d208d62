import HashTreeCollections
package import Raft

/// OAuth client IDs have a recognizable format. A token that contains one is valid only while that client exists.
package enum OAuthClientID {
    private static let prefix = "client-"
    package static let randomByteCount = 10

    package static func of(random digits: String) -> String { prefix + digits }

    package static func isValid(_ text: String) -> Bool {
        let digitCount: Int = 2 * randomByteCount
        guard text.utf8.count == prefix.utf8.count + digitCount, text.utf8.starts(with: prefix.utf8) else {
            return false
        }
        // The random part has the same hexadecimal digits as a fingerprint.
        return Fingerprint.isPrefix(String(text.dropFirst(prefix.count)))
    }
}

/// Creates an OAuth client, which authenticates with an ID and a secret (RFC 6749 §2.3.1).
package struct NewOAuthClient: AppliedChange {
    static let kind = ChangeKind("add_oauth_client", event: "client-created", since: 2)
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .granting(scopes)) }
    var recordsTrace: Bool { true }

    package var id = ""
    /// Display name. Two clients may have the same name.
    package var name = ""
    /// The scopes that the client's tokens may have. An existing token with other scopes is rejected.
    package var scopes: [String] = []
    /// The SHA-256 of the secret. The secret is 256 random bits, so it cannot be recovered from the hash. Only the
    /// client has the secret.
    package var secretHash: [UInt8] = []
    /// Patterns for the audiences of its tokens. Nil allows any audience.
    package var audiences: [String]?
    /// Patterns for the audiences of the tokens that it may exchange for one of its own audiences.
    package var exchangeFrom: [String]?

    init() {}

    package init(id: String = "", name: String, scopes: [String], secretHash: [UInt8] = []) {
        self.id = id
        self.name = name
        self.scopes = scopes
        self.secretHash = secretHash
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .clientID, shown: "client")
        visit("name", &name, .text, shown: true)
        visit("scopes", &scopes, .scopes, shown: true)
        visit("secret_hash", &secretHash, .hash)
        visit("audiences", &audiences, .rolePatterns, shown: true, since: Feature.clientAudiences.level)
        visit("exchange_from", &exchangeFrom, .rolePatterns, shown: true, since: Feature.clientAudiences.level)
    }

    func checkWhole() throws(CommandRefusal) {
        try ClientAudiences.check(audiences: audiences, exchangeFrom: exchangeFrom)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("clients", id) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.oauthClients[id] == nil else {
            throw CommandRefusal(.clientExists, "a client with this id exists")
        }
        try step.checkRoom(step.state.oauthClients.count, below: StateLimits.oauthClientsMax, "clients with a secret")
        step.put(
            OAuthClientRecord(
                client: self, secretSince: step.now, createdAt: step.now, createdBy: step.author,
                trace: step.trace, version: step.index))
        return step.done(id)
    }
}

/// A stored OAuth client, with the hashes of its current secret and of those that rotations replaced.
package struct OAuthClientRecord: Sendable, Equatable {
    /// A replaced secret that remains valid during an overlap period.
    package struct FormerSecret: Sendable, Equatable, Record {
        package var hash: [UInt8] = []
        /// The secret is rejected from this second on.
        package var goodUntil: Int64 = 0
        package var lastUsedOn: UTCDay?

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("hash", &hash)
            visit("good_until", &goodUntil)
            visit("last_used_on", &lastUsedOn)
        }
    }

    /// The client's own fields, in the form of the change that creates it.
    var client = NewOAuthClient()
    /// Newest first. Below feature level 5, there is at most one.
    package var formerSecrets: [FormerSecret] = []
    /// When the current secret was set.
    package var secretSince: Int64 = 0
    /// The last use of the current secret. Updating this does not change `version`.
    package var lastUsedOn: UTCDay?
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    package var previousNames: [String] = []
    /// The index of the log entry that last changed the record.
    package var version = LogIndex.zero

    package var id: String { client.id }
    package var name: String { client.name }
    package var scopes: [String] { client.scopes }
    package var secretHash: [UInt8] { client.secretHash }
    package var audiences: [String]? { client.audiences }
    package var exchangeFrom: [String]? { client.exchangeFrom }

    /// The hashes of the secrets that are valid at `now`.
    package func secretHashes(at now: Int64) -> [[UInt8]] {
        [secretHash] + formerSecrets.filter { now < $0.goodUntil }.map(\.hash)
    }
}

extension OAuthClientRecord: TableRow {
    static let collection = StateCollection("oauth_clients")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, OAuthClientRecord>>? { \.oauthClients }
    var key: String { id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        client.fields(&visit)
        // The newest replaced secret has its own field, because members below feature level 5 store only that one.
        var newest: FormerSecret? = formerSecrets.first
        var earlier: [FormerSecret] = Array(formerSecrets.dropFirst())
        visit("former_secret", &newest)
        visit("earlier_secrets", &earlier, absent: [], max: StateLimits.previousSecretsMax)
        formerSecrets = earlier
        if let newest { formerSecrets.insert(newest, at: 0) }
        visit("secret_since", &secretSince)
        visit("last_used_on", &lastUsedOn)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("previous_names", &previousNames, absent: [], max: PreviousNames.countMax)
        visit("version", &version)
    }
}

/// Updates an OAuth client. Nil fields are left unchanged.
package struct ChangeOAuthClient: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("change_oauth_client", event: "client-updated", since: 2)
    var facts: ChangeFacts {
        let access: ChangeFacts.Access = secret == nil ? .edited(narrows: narrows) : .removed
        return ChangeFacts(access: access, trust: .recorded(.client))
    }

    /// A new secret, and how long the previous secret remains valid.
    package struct NewSecret: Sendable, Equatable, Record {
        package var hash: [UInt8] = []
        package var formerSeconds: Int64 = 0

        init() {}

        package init(hash: [UInt8], formerSeconds: Int64) {
            self.hash = hash
            self.formerSeconds = formerSeconds
        }

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("hash", &hash, .hash)
            visit("former_seconds", &formerSeconds, .span, shown: "former_secret_seconds")
        }
    }

    package var id = ""
    package var name: String?
    package var scopes: [String]?
    package var secret: NewSecret?
    /// An empty list removes the stored one.
    package var audiences: [String]?
    package var exchangeFrom: [String]?
    package var expectedVersion: LogIndex?

    init() {}

    package init(id: String, name: String? = nil, scopes: [String]? = nil, secret: NewSecret? = nil) {
        self.id = id
        self.name = name
        self.scopes = scopes
        self.secret = secret
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .clientID, shown: "client")
        visit("name", &name, .text, shown: true)
        visit("scopes", &scopes, .scopes, shown: true)
        visit("secret", &secret)
        visit("expected_version", &expectedVersion, since: Self.conditionLevel)
        visit("audiences", &audiences, .rolePatterns, shown: true, since: Feature.clientAudiences.level)
        visit("exchange_from", &exchangeFrom, .rolePatterns, shown: true, since: Feature.clientAudiences.level)
    }

    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        guard let old = before.oauthClients[id], let new = after.oauthClients[id] else { return false }
        return new.scopes.lacksAny(of: old.scopes) || new.audiences != old.audiences
            || new.exchangeFrom != old.exchangeFrom
    }

    /// A restore repeats a rotation, without its overlap. Changes to other fields are lost.
    func repetition(in state: TrustState) -> Repetition {
        guard let secret else { return Repetition(lost: self) }
        let rotation = ChangeOAuthClient(id: id, secret: NewSecret(hash: secret.hash, formerSeconds: 0))
        var remainder: ChangeOAuthClient = self
        remainder.secret = nil
        remainder.expectedVersion = nil
        let isRotationOnly: Bool = remainder == ChangeOAuthClient(id: id)
        return Repetition(changes: [rotation], lost: isRotationOnly ? nil : remainder)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("clients", id) }

    var recordsTrace: Bool { secret != nil }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record: OAuthClientRecord = try step.oauthClient(withID: id)
        try checkVersion(record.version)
        if let name {
            record.previousNames = PreviousNames.updated(
                record.previousNames, renaming: record.name, to: name, in: step.state)
            record.client.name = name
        }
        if let scopes { record.client.scopes = scopes }
        if let audiences { record.client.audiences = audiences.isEmpty ? nil : audiences }
        if let exchangeFrom { record.client.exchangeFrom = exchangeFrom.isEmpty ? nil : exchangeFrom }
        try record.client.checkWhole()
        if let secret { try Self.rotate(&record, to: secret, in: step) }
        record.version = step.index
        step.put(record)
        return step.done(id)
    }

    /// A rotation follows the same rules as `RotateAPIKey`.
    private static func rotate(
        _ record: inout OAuthClientRecord, to secret: NewSecret, in step: Step
    ) throws(CommandRefusal) {
        record.formerSecrets = formerSecrets(of: record, overlapSeconds: secret.formerSeconds, in: step)
        guard record.formerSecrets.count <= StateLimits.previousSecretsMax else { throw CommandRefusal(.overlapsFull) }
        record.lastUsedOn = nil
        record.client.secretHash = secret.hash
        record.secretSince = step.now

        // The caller knows the new secret. The previous principals matter only while the old secret is valid.
        record.trace = record.formerSecrets.isEmpty ? step.trace : record.trace.merging(step.trace)
        guard record.trace.steps.count <= IssuanceTrace.stepsMax else {
            throw CommandRefusal(
                .limitReached, "too many principals have known this client's secrets; rotate once without an overlap")
        }
    }

    /// The secrets that stay valid after a rotation, newest first.
    private static func formerSecrets(
        of record: OAuthClientRecord, overlapSeconds: Int64, in step: Step
    ) -> [OAuthClientRecord.FormerSecret] {
        guard overlapSeconds != 0 else { return [] }
        let now: Int64 = step.now
        let replaced = OAuthClientRecord.FormerSecret(
            hash: record.secretHash, goodUntil: now + overlapSeconds, lastUsedOn: record.lastUsedOn)
        guard step.state.supports(.severalPreviousSecrets) else { return [replaced] }
        return [replaced] + record.formerSecrets.filter { now < $0.goodUntil }
    }
}

/// Deletes an OAuth client. Its tokens are rejected from then on.
package struct RemoveOAuthClient: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("remove_oauth_client", event: "client-deleted", since: 2)
    var facts: ChangeFacts { .removal }

    package var id = ""
    package var expectedVersion: LogIndex?

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .clientID, shown: "client")
        visit("expected_version", &expectedVersion, since: Self.conditionLevel)
    }

    func repetition(in state: TrustState) -> Repetition { Repetition(changes: [RemoveOAuthClient(id: id)]) }

    /// Only a client with the admin scope or a role's scope leaves a record behind.
    func remnant(in state: TrustState) -> TrustChangeRecord? {
        guard let client = state.oauthClients[id] else { return nil }
        if client.scopes.contains("admin") {
            return TrustChangeRecord(kind: .deletedClient, id: id, name: client.name, trace: client.trace)
        }
        guard state.supports(.deletedRoleClients), client.scopes.contains(where: RoleScope.isRole) else { return nil }
        return TrustChangeRecord(kind: .deletedRoleClient, id: id, name: client.name)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("clients", id) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let record: OAuthClientRecord = try step.oauthClient(withID: id)
        try checkVersion(record.version)
        step.remove(OAuthClientRecord.self, id)
        return step.done(id)
    }
}

extension Step {
    func oauthClient(withID id: String) throws(CommandRefusal) -> OAuthClientRecord {
        guard let record: OAuthClientRecord = state.oauthClients[id] else {
            throw CommandRefusal(.clientUnknown, "there is no client with this id")
        }
        return record
    }
}
