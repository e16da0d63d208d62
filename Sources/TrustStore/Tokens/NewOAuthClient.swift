import HashTreeCollections

/// Creates an OAuth client, which authenticates with an ID and a secret (RFC 6749 §2.3.1).
package struct NewOAuthClient: AppliedChange {
    static let kind = ChangeKind("add_oauth_client", event: "client-created")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .granting(scopes)) }
    var recordsTrace: Bool { true }

    package var id = ""
    /// Replaces `id` in the API and in tokens.
    package var chosenID: String?
    /// Display name. Before `Feature.teamClients`, two clients could get the same name.
    package var name = ""
    /// The scopes that the client's tokens may have. An existing token with other scopes is rejected.
    package var scopes: [String] = []
    /// The SHA-256 of the secret. The secret is 256 random bits, so it cannot be recovered from the hash. Only the
    /// client has the secret.
    package var secretHash: [UInt8] = []
    /// Patterns for the audiences of its tokens. From feature level 9, every stored client has a list.
    package var audiences: [String]?
    /// Patterns for the audiences of the tokens that it may exchange for one of its own audiences.
    package var exchangeFrom: [String]?
    /// Additional claims of the tokens from the client credentials grant.
    package var claims: ClientClaims?
    /// Nil stands for `accessToken`.
    package var tokenType: ClientTokenType?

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
        visit("audiences", &audiences, .rolePatterns, shown: true)
        visit("exchange_from", &exchangeFrom, .rolePatterns, shown: true)
        visit("claims", &claims, .clientClaims, shown: true)
        visit("token_type", &tokenType, shown: true)
        visit("chosen_id", &chosenID, shown: "subject", since: Feature.teamClients.level)
    }

    func checkWhole() throws(CommandRefusal) {
        if let flaw: String = chosenID.flatMap(OAuthClientID.flaw) { throw .invalid("client_id", flaw) }
        try Audiences.check(audiences: audiences, exchangeFrom: exchangeFrom)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("clients", id) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.oauthClients[id] == nil else {
            throw CommandRefusal(.clientExists, "a client with this id exists")
        }
        for text in [name, chosenID].compactMap(\.self) { try step.checkIsFree(text, forClient: id) }
        try step.checkRoom(step.state.oauthClients.count, below: StateLimits.oauthClientsMax, "clients with a secret")
        step.put(
            OAuthClientRecord(
                client: self, secretSince: step.now, createdAt: step.now, createdBy: step.author,
                roleID: step.roleID, trace: step.trace, version: step.index))
        return step.done(id)
    }
}
