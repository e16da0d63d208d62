package import Raft

/// Records the result of a fetch that failed or returned unchanged keys.
package struct NoteIssuerFetch: AppliedChange {
    static let kind = ChangeKind("note_issuer_fetch", event: "issuer-fetched", since: 2)
    var facts: ChangeFacts { .neutral }

    package var issuer = ""
    package var sourceVersion = LogIndex.zero
    package var asked = LogIndex.zero
    /// Nil if the fetch succeeded.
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
        step.put(try step.fetched(issuer, sourceVersion, asked, fault: fault))
        return step.done(issuer)
    }
}
