import HashTreeCollections
package import Raft

/// Deletes an OAuth client. Its tokens are rejected from then on.
package struct RemoveOAuthClient: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("remove_oauth_client", event: "client-deleted")
    var facts: ChangeFacts { .removal }

    package var id = ""
    /// The change is rejected if the client has another version. Nil skips the check.
    package var expectedVersion: LogIndex?
    /// For the audit log.
    private var chosenID: String?

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .clientID, shown: "client")
        visit("expected_version", &expectedVersion)
        visit("chosen_id", &chosenID, .text, shown: "subject", since: Feature.teamClients.level)
    }

    mutating func nameSubject(in state: TrustState) { chosenID = state.oauthClients[id]?.chosenID }

    /// The record that keeps the client identifiable after its deletion. Only a client with the admin scope or a role's
    /// scope leaves one behind.
    func remnant(in state: TrustState) -> TrustChangeRecord? {
        guard let client = state.oauthClients[id] else { return nil }
        if client.scopes.contains("admin") {
            return TrustChangeRecord(kind: .deletedClient, id: id, name: client.name, trace: client.trace)
        }
        guard state.follows(.deletedRoleClients), client.scopes.contains(where: RoleScope.isRole) else { return nil }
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
