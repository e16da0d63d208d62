/// Notes that a request with an idempotency key is complete. It changes nothing but the table of outcomes.
///
/// A request needs it if it takes no log entry, or a number of entries that is not known in advance.
package struct NoteRequest: AppliedChange {
    static let kind = ChangeKind("note_request", event: "request-completed")
    var facts: ChangeFacts { .neutral }

    /// Every member keeps the values in memory for as long as it remembers the request.
    package static let valuesMax: Int = 64

    /// What the response to a retry needs, such as IDs and counts.
    private var values: [String] = []

    init() {}

    /// - Parameter values: Visible ASCII without spaces. Only the first `valuesMax` are kept.
    package init(_ values: [String]) { self.values = Array(values.prefix(Self.valuesMax)) }

    /// The values of a note. For any other change, the only value is the ID in its result.
    package static func values(in result: CommandResult) -> [String] {
        result.id.split(separator: " ").map(String.init)
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("values", &values, .keys(0...Self.valuesMax), max: Self.valuesMax)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("audit") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult { step.done(values.joined(separator: " ")) }
}
