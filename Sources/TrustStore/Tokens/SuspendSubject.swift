/// Suspends a subject by adding a hold, which records who suspended it. Each role has its own hold, and all
/// administrators share one. Repeating the change has no effect.
package struct SuspendSubject: AppliedChange {
    static let kind = ChangeKind("suspend_subject", event: "subject-suspended")
    static let refusesFirst: Bool = true
    var facts: ChangeFacts { ChangeFacts(access: .edited(narrows: narrows), trust: .unchanged) }

    package private(set) var subject: String = ""
    private var reason: String?
    /// True if the proposer knows that the hold exists. The entry then has no event, and serves only a restore.
    package var isRepetition: Bool?
    /// See `SuspensionRecord.person`.
    private var person: String?
    private var aliases: [String] = []

    init() {}

    package init(_ subject: String, reason: String?, person: String? = nil, aliases: [String] = []) {
        self.aliases = aliases
        self.person = person
        self.subject = subject
        self.reason = reason
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("subject", &subject, .text, shown: true)
        visit("reason", &reason, .text, shown: true)
        visit("is_repetition", &isRepetition, shown: true)
        visit("person", &person, .key, since: Feature.people.level)
        visit(
            "aliases", &aliases, .keys(0...SuspensionRecord.aliasesMax), absent: [], max: SuspensionRecord.aliasesMax,
            since: Feature.people.level)
    }

    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        before.suspension(of: subject) == nil && after.suspension(of: subject) != nil
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("subjects/suspended") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record: SuspensionRecord = step.state.suspension(of: subject) ?? SuspensionRecord(subject: subject)
        let hold: Hold = step.hold(reason: reason)
        let isAlreadyHeld: Bool = record.holds.contains { $0.roleID == hold.roleID }
        if let person, record.person == nil {
            record.person = person
            record.aliases = aliases
            // A suspension from before `Feature.people` grows when it is repeated.
            if isAlreadyHeld { step.put(record) }
        }
        guard !isAlreadyHeld else { return step.done("") }
        if record.holds.isEmpty {
            try step.checkRoom(step.state.suspensions.count, below: SuspensionRecord.countMax, "suspended subjects")
        }
        if !hold.isByAdministrator {
            try step.checkRoom(record.holds.count, below: SuspensionRecord.rolesMax, "suspensions of this subject")
        }
        record.holds.append(hold)
        step.put(record)
        return step.done("")
    }
}
