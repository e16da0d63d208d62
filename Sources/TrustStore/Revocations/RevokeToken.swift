import Raft

/// Revokes one token by its ID.
package struct RevokeToken: AppliedChange {
    static let kind = ChangeKind("revoke_token", event: "token-revoked")
    var facts: ChangeFacts { .removal }
    /// The change never modifies the state before it rejects a command, so it needs no copy for a rollback.
    static let refusesFirst = true

    /// The token's `jti`, or the hash that is used in its place. Visible ASCII.
    package var tokenID = ""
    /// The token's own expiry, if known.
    package var expiresAt: Int64?
    package var reason: String?
    /// The subject of a token whose signature the proposer has verified. A role needs it to revoke a token that is not
    /// stored.
    package var verifiedSubject: String?
    /// For a token that revokes itself, the role that it comes from. The revocation counts in that role's share.
    package var originRoleID: String?

    init() {}

    package init(tokenID: String, expiresAt: Int64?, reason: String?) {
        self.tokenID = tokenID
        self.expiresAt = expiresAt
        self.reason = reason
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("token_id", &tokenID, .key, shown: true)
        visit("expires_at", &expiresAt)
        visit("reason", &reason, .text, shown: true)
        visit("subject", &verifiedSubject, .text, shown: true)
        visit("origin_role_id", &originRoleID, .key)
    }

    func remnant(in state: TrustState) -> TrustChangeRecord? {
        state.authorities.isEmpty ? nil : state.remnant(named: state.namedTokens[tokenID]?.name)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens", tokenID) }

    /// Fills in the subject of a stored token, for the audit log.
    mutating func nameSubject(in state: TrustState) {
        verifiedSubject = verifiedSubject ?? state.namedTokens[tokenID]?.subject
    }

    /// Revoking a token again returns the first revocation, which has been in effect since its own entry.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        if let earlier = step.state.revokedTokens[tokenID] {
            step.prolong(earlier, until: expiresAt)
            return CommandResult(id: earlier.id, index: earlier.index)
        }
        try step.revokeToken(tokenID, expiresAt: expiresAt, reason: reason)
        step.assignRevocation(ofToken: tokenID, issuedThrough: originRoleID)
        return step.done(String(step.index.rawValue))
    }
}
