package import Raft

/// Removes a rule. The tokens that were obtained through it are then rejected.
package struct RemoveIssuerRule: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("remove_issuer_rule", event: "issuer-updated")
    var facts: ChangeFacts { ChangeFacts(access: .removed, trust: .recorded(.issuer)) }

    package var issuer = ""
    package var name = ""
    package var expectedVersion: LogIndex?

    init() {}

    package init(_ name: String, of issuer: String) {
        self.issuer = issuer
        self.name = name
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("issuer", &issuer, .issuerName, shown: true)
        visit("name", &name, .issuerName, shown: "rule")
        visit("expected_version", &expectedVersion)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", issuer) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.issuer(issuer)
        try checkVersion(record.version)
        guard record.rules.contains(where: { $0.name == name }) else {
            throw CommandRefusal(.issuerRuleUnknown, "the issuer \"\(issuer)\" has no rule \"\(name)\"")
        }
        record.rules.removeAll { $0.name == name }
        record.version = step.index
        record.narrowedVersion = step.index
        step.putConfigured(record)
        return step.done(name)
    }
}
