package import Raft

/// Appends a rule to an issuer's rules.
package struct AddIssuerRule: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("add_issuer_rule", event: "issuer-updated")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .recorded(.issuer)) }

    package var issuer = ""
    /// An unnamed rule is named after the index of its log entry.
    package var rule = IssuerRule()
    package var expectedVersion: LogIndex?

    init() {}

    package init(_ rule: IssuerRule, to issuer: String) {
        self.issuer = issuer
        self.rule = rule
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("issuer", &issuer, .issuerName, shown: true)
        visit("rule", &rule)
        visit("expected_version", &expectedVersion)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", issuer) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.issuer(issuer)
        try checkVersion(record.version)
        try step.checkRoom(record.rules.count, below: StateLimits.issuerRulesMax, "rules of this issuer")
        var rule = rule
        if rule.name.isEmpty { rule.name = String(step.index.rawValue) }
        guard !record.rules.contains(where: { $0.name == rule.name }) else {
            throw CommandRefusal(.issuerRuleExists, "the issuer \"\(issuer)\" has a rule \"\(rule.name)\" already")
        }
        record.rules.append(rule)
        record.version = step.index
        step.putConfigured(record)
        return step.done(rule.name)
    }
}
