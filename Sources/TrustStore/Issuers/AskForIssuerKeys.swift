/// Requests that the leader fetch the issuer's keys, because a member received a token signed with an unknown key.
package struct AskForIssuerKeys: AppliedChange {
    static let kind = ChangeKind("ask_for_issuer_keys", event: "issuer-keys-asked")
    var facts: ChangeFacts { .neutral }

    package var issuer = ""

    init() {}

    package init(of issuer: String) { self.issuer = issuer }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("issuer", &issuer, .issuerName, shown: true) }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", issuer) }

    /// The result has the index of the request to wait for. That is an earlier request if one was made recently.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.issuer(issuer)
        // Keys from a file cannot be fetched. Other requests are rate-limited, because any client can send a token with
        // an unknown key. `fetch.asked` is the log index of the last accepted request.
        guard record.source != .file, record.fetch.mayAsk(at: step.now) else {
            return CommandResult(id: issuer, index: record.fetch.asked)
        }
        record.fetch.asked = step.index
        record.fetch.askedAt = step.now
        step.put(record)
        return step.done(issuer)
    }
}
