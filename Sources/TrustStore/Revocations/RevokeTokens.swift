/// Revokes many tokens in one log entry, for one reason.
package struct RevokeTokens: AppliedChange {
    static let kind = ChangeKind("revoke_tokens", event: "tokens-revoked")
    var facts: ChangeFacts { .removal }

    /// This many IDs of the maximum length fit in one log entry, with room to spare.
    package static let countMax = 800

    package struct Token: Sendable, Equatable, Record {
        package var id = ""
        /// The token's own expiry, if known.
        package var expiresAt: Int64?

        init() {}

        package init(id: String, expiresAt: Int64?) {
            self.id = id
            self.expiresAt = expiresAt
        }

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("id", &id, .key)
            visit("expires_at", &expiresAt)
        }
    }

    package var tokens: [Token] = []
    package var reason: String?
    /// For the audit log.
    private var subjects: [String] = []

    init() {}

    package init(_ tokens: [Token], reason: String?) {
        self.tokens = tokens
        self.reason = reason
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("tokens", &tokens, max: Self.countMax)
        visit("reason", &reason, .text)
        visit("subjects", &subjects, absent: [], max: Self.countMax)
    }

    mutating func nameSubject(in state: TrustState) { subjects = state.subjects(ofTokens: tokens.map(\.id)) }

    func checkWhole() throws(CommandRefusal) {
        guard (1...Self.countMax).contains(tokens.count) else {
            throw .invalid("tokens", "must hold 1 to \(Self.countMax) tokens")
        }
    }

    func summarize(to writer: inout RecordWriter) {
        writer.putTokenIDs(tokens.map(\.id))
        writer.put("reason", reason)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("revocations") }

    func tokenSubjects(in state: TrustState) -> [String] {
        subjects + tokens.compactMap { state.namedTokens[$0.id]?.subject }
    }

    /// Revokes all tokens, or none if there is no room. Tokens that are already revoked keep their first revocation.
    ///
    /// The result's ID is the number of tokens that were newly revoked.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        for token in tokens {
            if step.state.revokedTokens.contains(token.id), let earlier = step.state.revokedTokens[token.id] {
                step.prolong(earlier, until: token.expiresAt)
                continue
            }
            try step.revokeToken(token.id, expiresAt: token.expiresAt, reason: reason)
            step.assignRevocation(ofToken: token.id, issuedThrough: nil)
        }
        return step.done(String(step.revokedTokenCount))
    }
}
