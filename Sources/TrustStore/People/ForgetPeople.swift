/// Deletes the records of people who have not signed in for `PersonRecord.retentionSeconds`.
package struct ForgetPeople: AppliedChange {
    static let kind: ChangeKind = ChangeKind("forget_people", event: "people-forgotten", since: Feature.people.level)
    var facts: ChangeFacts { .neutral }

    /// The most records that one log entry deletes.
    static let countMax: Int = 1_000

    package init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {}

    func subject(_ result: CommandResult?) -> Subject { Subject("people") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let keys: [String] = step.state.forgettablePeople(at: step.now).prefix(Self.countMax).map(\.key)
        for key in keys { step.remove(PersonRecord.self, key) }
        return step.done("")
    }
}
