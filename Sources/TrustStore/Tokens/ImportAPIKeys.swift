import HashTreeCollections

/// Stores API keys that another system issued. Applying it again changes nothing.
package struct ImportAPIKeys: AppliedChange {
    static let kind = ChangeKind("import_api_keys", event: "tokens-imported", since: Feature.apiKeys.level)
    var facts: ChangeFacts { .neutral }
    var recordsTrace: Bool { true }

    package struct Key: Sendable, Equatable, Record {
        package internal(set) var secret = StoredAPIKey()
        package internal(set) var name: String = ""
        package internal(set) var subject: String = ""
        package internal(set) var scopes: [String] = []
        package internal(set) var audiences: [String] = []
        package internal(set) var expiresAt: Int64 = 0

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
        }

        func checkWhole() throws(CommandRefusal) {
            try StoredAPIKey.checkGrant(scopes: scopes, audiences: audiences)
            guard secret.isNew else { throw .invalid("previous", "must be empty") }
        }

        /// At least the length of the encoded key. Escaping can double a text.
        fileprivate var byteCount: Int {
            let texts: Int = (scopes + audiences + [name, subject]).reduce(0) { $0 + 2 * $1.utf8.count + 3 }
            return 240 + texts + 2 * (secret.metadata?.count ?? 0)
        }
    }

    /// What an import does with one key.
    package enum Outcome: Int, Sendable, CaseIterable {
        case imported, alreadyStored, revoked, expired
    }

    /// The cluster loop applies one entry without a pause, so this bounds how long a heartbeat waits.
    package static let countMax: Int = 500
    /// Leaves room for the envelope and the actor's trace.
    private static let bytesMax: Int = Proposal.encodedBytesMax - (32 << 10)

    package private(set) var keys: [Key] = []
    /// The role that gets the keys.
    private var roleID: String?

    init() {}

    /// Divides the keys among changes that each fit into one log entry.
    package static func parts(of keys: [Key], roleID: String? = nil) -> [ImportAPIKeys] {
        batches(of: keys, size: \.byteCount).map { batch in
            var part = ImportAPIKeys()
            part.keys = batch
            part.roleID = roleID
            return part
        }
    }

    static func batches<Element>(of elements: [Element], size: (Element) -> Int) -> [[Element]] {
        var batches: [[Element]] = []
        var byteCount: Int = 0
        for element in elements {
            byteCount += size(element)
            if batches.last?.count ?? countMax == countMax || byteCount > bytesMax {
                batches.append([])
                byteCount = size(element)
            }
            batches[batches.count - 1].append(element)
        }
        return batches
    }

    /// The number of keys with each outcome, in the order of `Outcome.allCases`.
    package static func counts(in result: CommandResult) -> [Int] {
        result.id.split(separator: " ").compactMap { Int($0) }
    }

    /// An imported key may be older than any revocation of its subject, so every such revocation covers it.
    package static func outcome(of key: Key, in state: TrustState, at now: Int64) -> Outcome {
        let stored: NamedTokenRecord? = state.apiKey(withHash: key.hash) ?? state.namedTokens[key.hash.tokenID]
        if state.revokedTokens.contains(stored?.id ?? key.hash.tokenID) { return .revoked }
        if let stored {
            // The outcomes are stored, and earlier versions count such a key as already stored.
            return state.supports(.revokedImportOutcomes) && state.isRevoked(apiKey: stored) ? .revoked : .alreadyStored
        }
        if key.expiresAt <= now { return .expired }
        guard !state.broadRevocations.isEmpty else { return .imported }
        let everythingUntil: Int64 = state.revocationOfEverything(forAPIKey: true)?.target.before ?? -1
        let isSubjectRevoked: Bool = state.broadRevocations[RevocationTarget.name(ofSubject: key.subject)] != nil
        return isSubjectRevoked || now <= everythingUntil ? .revoked : .imported
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("keys", &keys, max: Self.countMax)
        visit("role_id", &roleID, .key, shown: true, since: 5)
    }

    func tokenSubjects(in state: TrustState) -> [String] { keys.map(\.subject) }

    func checkWhole() throws(CommandRefusal) {
        guard (1...Self.countMax).contains(keys.count) else {
            throw .invalid("keys", "must hold 1 to \(Self.countMax) keys")
        }
    }

    func summarize(to writer: inout RecordWriter) { ForgetRevocations.summarize(keys.map(\.hash.tokenID), to: &writer) }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var counts = [Int](repeating: 0, count: Outcome.allCases.count)
        let role: RoleRecord? = try roleID.map(step.state.role(withID:))
        for key in keys {
            let outcome: Outcome = Self.outcome(of: key, in: step.state, at: step.now)
            counts[outcome.rawValue] += 1
            guard outcome == .imported else { continue }
            try key.check(against: role, at: step.now)
            try step.makeRoomForToken()
            var token = RecordToken(
                id: key.hash.tokenID, name: key.name, subject: key.subject, scopes: key.scopes, keyID: "",
                issuedAt: step.now, expiresAt: key.expiresAt)
            token.audiences = key.audiences
            token.apiKey = key.secret
            step.put(
                NamedTokenRecord(
                    token: token, createdAt: step.now, createdBy: step.author, trace: step.trace, roleID: roleID))
        }
        return step.done(counts.map(String.init).joined(separator: " "))
    }
}
