package import Raft

/// Removes an issuer. Its tokens, and all tokens derived from them, are then rejected.
package struct RemoveIssuer: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("remove_issuer", event: "issuer-deleted")
    var facts: ChangeFacts { .removal }

    package var name = ""
    package var expectedVersion: LogIndex?

    init() {}

    package init(name: String) { self.name = name }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("name", &name, .issuerName, shown: "issuer")
        visit("expected_version", &expectedVersion)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", name) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let record = try step.issuer(name)
        try checkVersion(record.version)
        step.remove(IssuerRecord.self, name)
        step.rememberName(ofRemoved: record)
        return step.done(name)
    }
}
