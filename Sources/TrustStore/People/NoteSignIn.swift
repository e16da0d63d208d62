import HashTreeCollections

/// Records a person who has signed in.
package struct NoteSignIn: AppliedChange {
    static let kind: ChangeKind = ChangeKind("note_sign_in", event: "person-signed-in", since: Feature.people.level)
    static let refusesFirst: Bool = true
    var facts: ChangeFacts { .neutral }

    private var person: PersonRecord = PersonRecord()

    init() {}

    package init(_ person: PersonRecord) { self.person = person }

    /// Whether it says more about the person than the day of a sign-in.
    package func changesDetails(in state: TrustState) -> Bool {
        guard let stored: PersonRecord = state.person(person.subject) else { return true }
        // An older ID token must not bring back a previous address.
        guard stored.signedInAt <= person.signedInAt else { return false }
        return stored.name != person.name || stored.email != person.email || stored.scopes != person.scopes
    }

    /// False for a further sign-in on the same day that changes nothing else.
    package func isNews(in state: TrustState) -> Bool {
        let storedDay = UTCDay(containing: state.person(person.subject)?.signedInAt ?? 0)
        return changesDetails(in: state) || storedDay < UTCDay(containing: person.signedInAt)
    }

    mutating func fields(_ visit: inout some FieldVisitor) { person.fields(&visit) }

    func subject(_ result: CommandResult?) -> Subject { Subject("people") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard isNews(in: step.state) else { return step.done("") }
        let isFull: Bool = step.state[PersonRecord.self].count >= PersonRecord.countMax
        if isFull, step.state.person(person.subject) == nil {
            for oldest in Array(step.state.records(PersonRecord.bySignIn).prefix(1)) {
                step.remove(PersonRecord.self, oldest.key)
            }
        }
        var record: PersonRecord = person
        record.signedInAt = min(person.signedInAt, step.now)
        step.put(record)
        return step.done("")
    }
}
