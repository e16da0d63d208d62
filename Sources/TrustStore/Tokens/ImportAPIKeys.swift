import HashTreeCollections

/// Stores API keys that another system issued. Applying it again changes nothing.
package struct ImportAPIKeys: AppliedChange {
    static let kind = ChangeKind("import_api_keys", event: "tokens-imported", since: StoredAPIKey.featureLevel)
    var recordsTrace: Bool { true }

    package struct Key: Sendable, Equatable, Record {
        var secret = StoredAPIKey()
        var name: String = ""
        var subject: String = ""
        var scopes: [String] = []
        var audiences: [String] = []
        var expiresAt: Int64 = 0

        init() {}

        package init(
            _ secret: StoredAPIKey, name: String, subject: String, scopes: [String], audiences: [String],
            expiresAt: Int64
        ) {
            (self.secret, self.name, self.subject) = (secret, name, subject)
            (self.scopes, self.audiences, self.expiresAt) = (scopes, audiences, expiresAt)
        }

        package var hash: APIKeyHash { secret.hash }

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
            guard secret.previousSecret == nil else { throw .invalid("previous", "must be empty") }
        }

        /// At least the length of the encoded key. Escaping can double a text.
        fileprivate var byteCount: Int {
            let texts: Int = (scopes + audiences + [name, subject]).reduce(0) { $0 + 2 * $1.utf8.count + 3 }
            return 224 + texts + 2 * (secret.metadata?.count ?? 0)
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

    init() {}

    /// Divides the keys among changes that each fit into one log entry.
    package static func parts(of keys: [Key]) -> [ImportAPIKeys] {
        var parts: [ImportAPIKeys] = []
        var byteCount: Int = 0
        for key in keys {
            byteCount += key.byteCount
            if parts.last?.keys.count ?? countMax == countMax || byteCount > bytesMax {
                parts.append(ImportAPIKeys())
                byteCount = key.byteCount
            }
            parts[parts.count - 1].keys.append(key)
        }
        return parts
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
            return state.featureLevel >= 5 && isRevokedBroadly(stored, in: state) ? .revoked : .alreadyStored
        }
        if key.expiresAt <= now { return .expired }
        guard !state.broadRevocations.isEmpty else { return .imported }
        let everythingUntil: Int64 = state.revocationOfEverything(forAPIKey: true)?.target.before ?? -1
        let isSubjectRevoked: Bool = state.broadRevocations[RevocationTarget.name(ofSubject: key.subject)] != nil
        return isSubjectRevoked || now <= everythingUntil ? .revoked : .imported
    }

    private static func isRevokedBroadly(_ key: NamedTokenRecord, in state: TrustState) -> Bool {
        let ofSubject: BroadRevocationRecord? = state.broadRevocations[RevocationTarget.name(ofSubject: key.subject)]
        return [ofSubject, state.revocationOfEverything(forAPIKey: true)].contains {
            key.issuedAt <= $0?.target.before ?? -1
        }
            || state.revocation(covering: key.trace) != nil
    }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("keys", &keys, max: Self.countMax) }

    func checkWhole() throws(CommandRefusal) {
        guard (1...Self.countMax).contains(keys.count) else {
            throw .invalid("keys", "must hold 1 to \(Self.countMax) keys")
        }
    }

    func summarize(to writer: inout RecordWriter) { ForgetRevocations.summarize(keys.map(\.hash.tokenID), to: &writer) }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var counts = [Int](repeating: 0, count: Outcome.allCases.count)
        var sharing = TokenValueSharing()
        for key in keys {
            let outcome: Outcome = Self.outcome(of: key, in: step.state, at: step.now)
            counts[outcome.rawValue] += 1
            guard outcome == .imported else { continue }
            try step.makeRoomForToken()
            var token = RecordToken(
                id: key.hash.tokenID, name: key.name, subject: key.subject, scopes: key.scopes, keyID: "",
                issuedAt: step.now, expiresAt: key.expiresAt)
            (token.audiences, token.apiKey) = (key.audiences, key.secret)
            let record = NamedTokenRecord(token: token, createdAt: step.now, createdBy: step.author, trace: step.trace)
            step.put(sharing.shared(record))
        }
        return step.done(counts.map(String.init).joined(separator: " "))
    }
}
