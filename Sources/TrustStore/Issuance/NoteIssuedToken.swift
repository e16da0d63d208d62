/// Puts an unnamed token into the audit log, for the setting `audit_tokens`. It stores nothing in the state.
package struct NoteIssuedToken: AppliedChange {
    static let kind = ChangeKind("note_issued_token", event: "token-issued")
    var facts: ChangeFacts { .neutral }
    static let refusesFirst = true

    var tokenID = ""
    var subject = ""
    var scopes: [String] = []
    var audiences: [String] = []
    var expiresAt: Int64 = 0

    init() {}

    package init(tokenID: String, subject: String, scopes: [String], audiences: [String], expiresAt: Int64) {
        self.tokenID = tokenID
        self.subject = subject
        self.scopes = scopes
        self.audiences = audiences
        self.expiresAt = expiresAt
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("token_id", &tokenID, .key, shown: true)
        visit("subject", &subject, .text, shown: true)
        visit("scopes", &scopes, .scopes, shown: true)
        visit("audience", &audiences, shown: true, max: StateLimits.audiencesMax)
        visit("expires_at", &expiresAt, .time, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens", tokenID) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult { step.done(tokenID) }
}
