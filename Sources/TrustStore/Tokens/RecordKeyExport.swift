/// Notes in the audit log that the hashes of API keys were exported. It changes nothing.
package struct RecordKeyExport: AppliedChange {
    static let kind = ChangeKind("record_key_export", event: "tokens-exported")
    var facts: ChangeFacts { .neutral }

    /// The number of keys on the exported page.
    private var count: Int64 = 0

    init() {}

    package init(count: Int64) { self.count = count }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("count", &count, .range(0...Int64.max), shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult { step.done("") }
}
