/// Deletes the record and revokes the token.
package struct RemoveNamedToken: AppliedChange, ConditionalTokenChange {
    static let kind = ChangeKind("remove_named_token", event: "token-revoked")
    var facts: ChangeFacts { .removal }

    package var id = ""
    package var reason: String?
    /// For the audit log, which outlives the record.
    private var tokenSubject: String?
    package var expectedValues: [UInt8]?

    init() {}

    package init(id: String, reason: String?) {
        self.id = id
        self.reason = reason
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key, shown: "token_id")
        visit("reason", &reason, .text, shown: true)
        visit("subject", &tokenSubject, shown: true)
        visit("expected_values", &expectedValues, max: Self.expectedBytesMax)
    }

    mutating func nameSubject(in state: TrustState) { tokenSubject = state.namedTokens[id]?.subject }

    /// The record that keeps the token identifiable after its deletion. Only a token with the admin scope or a role's
    /// scope leaves one behind.
    func remnant(in state: TrustState) -> TrustChangeRecord? {
        guard let token = state.namedTokens[id], token.scopes.contains(where: RoleScope.isNeverDelegated) else {
            return nil
        }
        return TrustChangeRecord(kind: .deletedToken, id: id, name: token.name, subject: token.subject)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens", id) }

    /// Returns the result of the revocation, because the caller waits for the revocation to take effect.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard let token = step.state.namedTokens[id] else {
            throw CommandRefusal(.namedTokenUnknown, "no token with this id is recorded")
        }
        try checkValues(of: token)
        let result = try RevokeToken(tokenID: id, expiresAt: token.expiresAt, reason: reason).apply(to: &step)
        step.revokeSecrets(of: token)
        step.removeToken(id)
        return result
    }
}
