package import Raft

/// Records the result of a fetch that failed or returned unchanged keys.
package struct NoteIssuerFetch: AppliedChange {
    static let kind = ChangeKind("note_issuer_fetch", event: "issuer-fetched")
    var facts: ChangeFacts { .neutral }

    package var issuer = ""
    /// The index of the log entry that had last configured the issuer when the fetch began. The change is rejected if
    /// the issuer has been configured again.
    package var sourceVersion = LogIndex.zero
    /// The log index of the last `AskForIssuerKeys` request when the fetch began. The requests up to this index are
    /// marked as answered, even if the fetch failed.
    package var asked = LogIndex.zero
    /// The error message, or nil if the fetch succeeded.
    package var fault: String?

    init() {}

    package init(fault: String?, of issuer: IssuerRecord) {
        self.issuer = issuer.name
        sourceVersion = issuer.sourceVersion
        asked = issuer.fetch.asked
        self.fault = fault
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("issuer", &issuer, .issuerName, shown: true)
        visit("source_version", &sourceVersion)
        visit("asked", &asked)
        visit("fault", &fault, .text, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", issuer) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let record = try step.issuerAfterFetch(issuer, sourceVersion: sourceVersion, asked: asked, fault: fault)
        step.put(record)
        return step.done(issuer)
    }
}
