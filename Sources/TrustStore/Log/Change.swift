package import JOSE

/// A change to the replicated state, as members propose it. A time in a change is either an absolute time that the
/// proposer has already committed to (a token's expiry) or a duration relative to the leader's timestamp.
package protocol Change: Sendable {}

/// The definition of one kind of change. `Registry` lists all conforming types.
protocol AppliedChange: Change, Record {
    static var kind: ChangeKind { get }
    /// True if the change never modifies the state before it rejects a command. It then needs no copy of the state for
    /// rollback. That copy is most of the cost of a small change.
    static var refusesFirst: Bool { get }
    /// True for a change that creates a credential and stores the trace of its actor with it.
    var recordsTrace: Bool { get }
    /// What the change means for access and for trust.
    var facts: ChangeFacts { get }

    /// The record that keeps a credential identifiable after this change has deleted or redeemed it.
    func remnant(in state: TrustState) -> TrustChangeRecord?
    /// The resource that the change affects, for events.
    func subject(_ result: CommandResult?) -> Subject
    /// Applies the change, or throws the reason for rejecting it. A rejected change is rolled back.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult
    /// Adds details for the audit log and events, beyond the fields marked as shown. Must never write a secret.
    func summarize(to writer: inout RecordWriter)

    /// Lets a change that refers to a record by its ID add the record's subject, for the audit log.
    mutating func nameSubject(in state: TrustState)

    /// The subjects that the change affects, if its summary does not name them.
    func tokenSubjects(in state: TrustState) -> [String]
}

/// The permanent identity of a kind of change.
package struct ChangeKind: Sendable, Hashable {
    /// The name in the log. It must never be changed or reused with another meaning.
    package let name: String
    /// The name in events, which matches the Incus name if there is one. Scripts depend on it, so it must never change.
    package let event: String
    /// The lowest feature level at which this kind is written to the log.
    package let featureLevel: Int64

    init(_ name: String, event: String, since featureLevel: Int64 = TrustState.featureLevelMin) {
        self.name = name
        self.event = event
        self.featureLevel = featureLevel
    }
}

/// The resource that a change affects: the API name of a collection, and optionally the ID of an item in it.
package struct Subject: Sendable, Equatable {
    package let collection: String
    package let id: String?

    init(_ collection: String, _ id: String? = nil) {
        self.collection = collection
        self.id = id
    }
}

extension AppliedChange {
    static var refusesFirst: Bool { false }

    var recordsTrace: Bool { false }
    func remnant(in state: TrustState) -> TrustChangeRecord? { nil }

    func summarize(to writer: inout RecordWriter) {}
    mutating func nameSubject(in state: TrustState) {}
    func tokenSubjects(in state: TrustState) -> [String] { [] }
}

extension Change {
    /// Only this module may define changes, because the log could not be decoded otherwise.
    var applied: any AppliedChange {
        guard let applied = self as? any AppliedChange else {
            preconditionFailure("\(Self.self) is not in the registry")
        }
        return applied
    }

    package var kind: ChangeKind { type(of: applied).kind }

    /// Checks the rules that do not depend on the state. They are checked again when the change is applied, so calling
    /// this is optional and only lets a proposer fail early.
    package func check() throws(CommandRefusal) { try applied.checkFields() }

    package func subject(_ result: CommandResult?) -> Subject { applied.subject(result) }

    /// The lowest feature level at which the log may contain this change. It is the level of its kind or of the newest
    /// field that it uses, whichever is higher. Members below that level would stop at the change.
    package var featureLevel: Int64 { applied.fieldLevel(atLeast: kind.featureLevel) }

    /// Whether a cluster at this level may have the change in its log. `TrustState.featureLevel` is the newest level
    /// that this binary supports. At that level, the fields are not inspected.
    package func isKnown(at level: Int64) -> Bool { level >= TrustState.featureLevel || featureLevel <= level }

    /// The change with the subject of the record that it refers to by ID, so that the audit log can be searched for
    /// that subject.
    package func withSubject(in state: TrustState) -> any Change {
        var change: any AppliedChange = applied
        change.nameSubject(in: state)
        return change
    }

    /// The subjects whose tokens the change names.
    package func subjects(in state: TrustState) -> [String] {
        let change: any AppliedChange = applied
        let shown: JSONObject = change.shownFields
        var subjects: [String] = change.tokenSubjects(in: state)
        if let subject: String = shown["subject"]?.stringValue {
            subjects.append(subject)
        } else if let id: String = shown["token_id"]?.stringValue, let token = state.namedTokens[id] {
            subjects.append(token.subject)
        }
        return subjects
    }

    /// The details of the change for the audit log.
    package var summary: JSONObject { applied.shownFields }
}

extension AppliedChange {
    fileprivate func fieldLevel(atLeast level: Int64) -> Int64 {
        var change = self
        var finder = LevelFinder(level: level)
        change.fields(&finder)
        return finder.level
    }

    fileprivate var shownFields: JSONObject {
        var change = self
        var summary = FieldSummary()
        change.fields(&summary)
        summarize(to: &summary.writer)
        return JSONObject(summary.writer.members.map { ($0.name, $0.value) })
    }

    func isEqual(_ other: any Change) -> Bool { other as? Self == self }
}
