import HashTreeCollections
package import Raft

/// Updates an OAuth client. Nil fields are left unchanged.
package struct ChangeOAuthClient: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("change_oauth_client", event: "client-updated")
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
    /// Patterns for the audiences of the client's tokens. An empty list removes the stored one.
    package var audiences: [String]?
    /// Patterns for the audiences of the tokens that the client may exchange. An empty list removes the stored one.
    package var exchangeFrom: [String]?
    /// Replaces all fixed claims. An empty object removes them.
    package var claims: ClientClaims?
    package var tokenType: ClientTokenType?
    /// The change is rejected if the client has another version. Nil skips the check.
    package var expectedVersion: LogIndex?
    /// For the audit log.
    private var chosenID: String?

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
        visit("expected_version", &expectedVersion)
        visit("audiences", &audiences, .rolePatterns, shown: true)
        visit("exchange_from", &exchangeFrom, .rolePatterns, shown: true)
        visit("claims", &claims, .clientClaims, shown: true)
        visit("token_type", &tokenType, shown: true)
        visit("chosen_id", &chosenID, .text, shown: "subject", since: Feature.teamClients.level)
    }

    /// Whether the update may have removed access. Any change to the audience patterns or to the claims counts.
    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        guard let old = before.oauthClients[id], let new = after.oauthClients[id] else { return false }
        return new.scopes.lacksAny(of: old.scopes) || new.audiences != old.audiences
            || new.exchangeFrom != old.exchangeFrom || new.claims != old.claims
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("clients", id) }

    mutating func nameSubject(in state: TrustState) { chosenID = state.oauthClients[id]?.chosenID }

    var recordsTrace: Bool { secret != nil }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record: OAuthClientRecord = try step.oauthClient(withID: id)
        try checkVersion(record.version)
        if let name {
            if name != record.name { try step.checkIsFree(name, forClient: id) }
            record.previousNames = PreviousNames.updated(
                record.previousNames, renaming: record.name, to: name, in: step.state)
        }
        let role: RoleRecord? = record.roleID.flatMap { step.state.roles[$0] }
        // An administrator's edit beyond the role would stop the client.
        if let role, role.covers(record) { try role.checkCovers(edited(record.client)) }
        record.client = edited(record.client)
        try record.client.checkWhole()
        if let secret { try Self.rotate(&record, to: secret, in: step) }
        record.version = step.index
        step.put(record)
        return step.done(id)
    }

    func edited(_ old: NewOAuthClient) -> NewOAuthClient {
        var client: NewOAuthClient = old
        if let name { client.name = name }
        if let scopes { client.scopes = scopes }
        if let audiences { client.audiences = audiences.isEmpty ? nil : audiences }
        if let exchangeFrom { client.exchangeFrom = exchangeFrom.isEmpty ? nil : exchangeFrom }
        if let claims { client.claims = claims.unlessEmpty }
        if let tokenType { client.tokenType = tokenType.unlessDefault }
        return client
    }

    /// Replaces the client's secret. With an overlap, the replaced secret stays valid for that long. Without one, all
    /// earlier secrets are rejected immediately.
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
        guard step.state.follows(.severalPreviousSecrets) else { return [replaced] }
        return [replaced] + record.formerSecrets.filter { now < $0.goodUntil }
    }
}
