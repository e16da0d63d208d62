import HashTreeCollections

/// Creates an enrollment token. Anyone who knows its secret may add one certificate to the trust store, with the
/// restrictions given here.
package struct NewAddToken: AppliedChange {
    static let kind = ChangeKind("add_add_token", event: "certificate-token-created")
    var facts: ChangeFacts { .neutral }
    var recordsTrace: Bool { true }

    package var id = ""
    /// SHA-256 of the secret.
    package var secretHash: [UInt8] = []
    /// The name of the trust store entry that the token creates.
    package var name = ""
    package var isRestricted = false
    package var projects: [String] = []
    /// Nil for a token that does not expire.
    package var expiresAt: Int64?
    /// The secret, encrypted with the cluster's data key, so that administrators can view the token until it is used.
    package var sealedSecret: [UInt8]?

    init() {}

    package init(
        id: String, secretHash: [UInt8], name: String, isRestricted: Bool, projects: [String], expiresAt: Int64?,
        sealedSecret: [UInt8]? = nil
    ) {
        self.id = id
        self.secretHash = secretHash
        self.name = name
        self.isRestricted = isRestricted
        self.projects = projects
        self.expiresAt = expiresAt
        self.sealedSecret = sealedSecret
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key)
        visit("secret_hash", &secretHash, .hash)
        visit("name", &name, .text, shown: true)
        visit("is_restricted", &isRestricted, shown: "restricted")
        visit("projects", &projects, .projects)
        visit("expires_at", &expiresAt, .time, shown: true)
        visit("sealed_secret", &sealedSecret, .blob)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates") }

    /// A copy without `sealedSecret`. It keeps the hash, so the token can still be used but no longer viewed.
    var withoutSecret: Self {
        var token = self
        token.sealedSecret = nil
        return token
    }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.addTokens[id] == nil,
            !step.state.addTokens.values.contains(where: { $0.secretHash == secretHash })
        else { throw CommandRefusal(.addTokenExists, "an add token with this id or secret exists") }
        let now = step.now
        if let expiresAt, expiresAt <= now {
            throw CommandRefusal(
                .addTokenExpired, "the add token would be expired already; compare the members' clocks")
        }
        // An expired token is kept as long as there is room, so that its user is told that it expired.
        if step.state.addTokens.count >= StateLimits.addTokensMax {
            step.removeAll(AddTokenRecord.self) { $0.isExpired(at: now) }
        }
        try step.checkRoom(step.state.addTokens.count, below: StateLimits.addTokensMax, "certificate add tokens")
        // If the data key was rotated after the proposer encrypted the secret, only the hash is stored.
        let token = step.canStore(sealedSecret: sealedSecret) ? self : withoutSecret
        let record = AddTokenRecord(
            token: token, createdAt: now, createdBy: step.author, trace: step.trace, roleID: step.roleID)
        step.put(record)
        return step.done(id)
    }
}
