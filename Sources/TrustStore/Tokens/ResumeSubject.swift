/// Ends the suspension of a subject, once no holds remain. A hold records that a role or an administrator suspended the
/// subject. A role lifts only its own hold, and an administrator lifts all holds.
package struct ResumeSubject: AppliedChange {
    static let kind = ChangeKind("resume_subject", event: "subject-resumed")
    static let refusesFirst: Bool = true
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .recorded(.resumption)) }
    private(set) var subject: String = ""
    private var reason: String?

    init() {}

    package init(_ subject: String, reason: String?) {
        self.subject = subject
        self.reason = reason
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("subject", &subject, .text, shown: true)
        visit("reason", &reason, .text, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("subjects/suspended") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard var record: SuspensionRecord = step.state.suspension(of: subject) else { return step.done("") }
        // An actor without a role is an administrator.
        if let roleID: String = step.roleID {
            record.holds.removeAll { $0.roleID == roleID }
        } else {
            record.holds = []
        }
        if record.holds.isEmpty {
            step.remove(SuspensionRecord.self, record.key)
        } else {
            step.put(record)
        }
        return step.done("")
    }
}
