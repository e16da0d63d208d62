import HashTreeCollections

/// Who disabled a key or suspended a subject, when and why.
package struct Hold: Sendable, Equatable, Record {
    package var createdAt: Int64 = 0
    package var createdBy: String = ""
    /// Nil for an administrator. A role can lift only its own hold.
    package var roleID: String?
    package var reason: String?

    var isByAdministrator: Bool { roleID == nil }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("role_id", &roleID)
        visit("reason", &reason)
    }
}

/// While this record exists, all tokens and API keys of the subject are rejected, whenever they were issued.
package struct SuspensionRecord: Sendable, Equatable, TableRow {
    static let countMax: Int = 400_000
    /// The maximum number of roles that can suspend one subject at the same time.
    static let rolesMax: Int = 16
    static let collection = StateCollection("suspensions")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, Self>>? { \.suspensions }
    static let indexes: [TableIndex<Self>] = [byKey, byRole]
    static let byKey = TableIndex<Self>("suspensions by key") { _ in IndexRank(0) }
    /// A suspension counts in the share of the role that has its oldest hold.
    static let byRole = TableIndex<Self>("suspensions by role") { $0.holds.first?.roleID.map(IndexRank.init(hashing:)) }

    package var subject: String = ""
    /// Oldest first. There is at most one hold for each role, and one for all administrators.
    package var holds: [Hold] = []

    var key: String { RevocationTarget.name(ofSubject: subject) }
    /// The hold that is the hardest to lift: that of an administrator, or else the oldest one.
    package var hold: Hold { holds.first(where: \.isByAdministrator) ?? holds.first ?? Hold() }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("subject", &subject)
        visit("holds", &holds, max: Self.rolesMax + 1)
    }
}

/// Adds a hold of the acting role, or of the administrators, to a subject. Repeating it changes nothing.
package struct SuspendSubject: AppliedChange {
    static let kind = ChangeKind("suspend_subject", event: "subject-suspended", since: 5)
    var facts: ChangeFacts { ChangeFacts(access: .edited(narrows: narrows), trust: .unchanged) }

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

    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        before.suspension(of: subject) == nil && after.suspension(of: subject) != nil
    }

    func repetition(in state: TrustState) -> Repetition { .implied }

    func subject(_ result: CommandResult?) -> Subject { Subject("subjects/suspended") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record: SuspensionRecord = step.state.suspension(of: subject) ?? SuspensionRecord(subject: subject)
        let hold: Hold = step.hold(reason: reason)
        let isAlreadyHeld: Bool = record.holds.contains { $0.roleID == hold.roleID }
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

/// Lifts the hold of the acting role. An administrator lifts all holds.
package struct ResumeSubject: AppliedChange {
    static let kind = ChangeKind("resume_subject", event: "subject-resumed", since: 5)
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

extension Step {
    /// A hold in the name of this command's actor.
    func hold(reason: String?) -> Hold { Hold(createdAt: now, createdBy: author, roleID: roleID, reason: reason) }
}

extension TrustState {
    package func suspension(of subject: String) -> SuspensionRecord? {
        suspensions.isEmpty ? nil : suspensions[RevocationTarget.name(ofSubject: subject)]
    }

    /// A lazy list in a fixed order. The subject in `last` need not be suspended any longer.
    package func suspensions(after last: String?) -> AnySequence<SuspensionRecord> {
        records(SuspensionRecord.byKey, after: last.map { SuspensionRecord(subject: $0) })
    }
}
