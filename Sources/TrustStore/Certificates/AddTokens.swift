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
        visit("sealed_secret", &sealedSecret, .blob, since: 2)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates") }

    /// Whether the secret, if any, is encrypted with the current data key. See `AddJoinToken`.
    private func isSealed(in step: Step) -> Bool {
        sealedSecret?.starts(with: step.state.cluster?.dataKeyID ?? []) ?? true
    }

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
        guard expiresAt.map({ $0 > now }) ?? true else {
            throw CommandRefusal(
                .addTokenExpired, "the add token would be expired already; compare the members' clocks")
        }
        // An expired token is kept as long as there is room, so that its user is told that it expired.
        if step.state.addTokens.count >= StateLimits.addTokensMax {
            step.removeAll(AddTokenRecord.self) { $0.isExpired(at: now) }
        }
        try step.checkRoom(step.state.addTokens.count, below: StateLimits.addTokensMax, "certificate add tokens")
        step.put(
            AddTokenRecord(
                token: isSealed(in: step) ? self : withoutSecret, createdAt: now, createdBy: step.author,
                trace: step.trace, roleID: step.roleID))
        return step.done(id)
    }
}

package struct AddTokenRecord: Sendable, Equatable {
    var token = NewAddToken()
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    /// The role through which it was issued.
    package var roleID: String?

    package var id: String { token.id }
    package var secretHash: [UInt8] { token.secretHash }
    package var name: String { token.name }
    package var isRestricted: Bool { token.isRestricted }
    package var projects: [String] { token.projects }
    package var expiresAt: Int64? { token.expiresAt }
    package var sealedSecret: [UInt8]? { token.sealedSecret }

    package func isExpired(at now: Int64) -> Bool { expiresAt.map { $0 <= now } ?? false }

    var withoutSecret: Self {
        var record = self
        record.token = token.withoutSecret
        return record
    }
}

extension AddTokenRecord: TableRow {
    static let collection = StateCollection("add_tokens")
    var key: String { id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &token.id)
        visit("secret_hash", &token.secretHash)
        visit("name", &token.name)
        visit("is_restricted", &token.isRestricted)
        visit("projects", &token.projects)
        visit("expires_at", &token.expiresAt)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("sealed_secret", &token.sealedSecret)
        visit("role_id", &roleID)
    }
}

package struct RemoveAddToken: AppliedChange {
    static let kind = ChangeKind("remove_add_token", event: "certificate-token-deleted")
    var facts: ChangeFacts { .removal }

    package var id = ""

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("id", &id, .key) }

    func repetition(in state: TrustState) -> Repetition { .implied }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.addTokens[id] != nil else {
            throw CommandRefusal(.addTokenUnknown, "Operation not found")
        }
        step.remove(AddTokenRecord.self, id)
        return step.done(id)
    }
}

/// Redeems an enrollment token. One log entry removes the token and adds the certificate, so only one of several
/// concurrent attempts succeeds.
package struct RedeemAddToken: AppliedChange {
    static let kind = ChangeKind("redeem_add_token", event: "certificate-created")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .certificate) }

    /// SHA-256 of the secret.
    package var secretHash: [UInt8] = []
    /// The fingerprint of the certificate whose key the caller has proved to possess.
    package var fingerprint = ""
    /// DER.
    package var certificate: [UInt8] = []
    /// When the certificate expires. Set for a token of a role, which limits the lifetime.
    package var expiresAt: Int64?

    init() {}

    package init(secretHash: [UInt8], fingerprint: String, certificate: [UInt8]) {
        self.secretHash = secretHash
        self.fingerprint = fingerprint
        self.certificate = certificate
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("secret_hash", &secretHash, .hash)
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("certificate", &certificate, .blob)
        visit("expires_at", &expiresAt, .time, since: 3)
    }

    func remnant(in state: TrustState) -> TrustChangeRecord? {
        guard let token = state.addTokens.values.first(where: { $0.secretHash == secretHash }) else { return nil }
        return TrustChangeRecord(kind: .enrollment, id: token.roleID ?? "", name: fingerprint, trace: token.trace)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", fingerprint) }

    /// Validates the token and the certificate before changing either, so a rejected attempt does not consume the
    /// token.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard let token = step.state.addTokens.values.first(where: { Step.isEqual($0.secretHash, secretHash) }) else {
            // This is a retry of a successful attempt whose response was lost.
            if let known = step.state.certificates[fingerprint], let hash = known.tokenHash,
                Step.isEqual(hash, secretHash)
            {
                return CommandResult(id: known.fingerprint, index: known.version)
            }
            throw CommandRefusal(.addTokenUnknown, "No matching certificate add operation found")
        }
        guard !token.isExpired(at: step.now) else { throw CommandRefusal(.addTokenExpired, "Token has expired") }
        let entry = NewCertificate(
            fingerprint: fingerprint, certificate: certificate, type: .client, name: token.name,
            isRestricted: token.isRestricted, projects: token.projects)
        try token.checkRole(adding: entry, expiresAt: expiresAt, in: step.state, at: step.now)
        let result = try entry.trust(
            in: &step, tokenHash: token.secretHash,
            invitedBy: step.state.supports(.enrollmentAuthors) ? token.createdBy : nil,
            trace: token.trace, roleID: token.roleID)
        step.remove(AddTokenRecord.self, token.id)
        return result
    }
}
