/// Changes API keys without changing their secrets. The issue time stays, so no edit escapes a revocation.
package struct EditAPIKeys: AppliedChange, ConditionalTokenChange {
    static let kind = ChangeKind("edit_api_keys", event: "tokens-updated")
    var facts: ChangeFacts { ChangeFacts(access: .edited(narrows: narrows), trust: .unchanged) }
    var recordsTrace: Bool { true }

    private(set) var edits: [APIKeyEdit] = []
    private var reason: String?
    /// Applies to the key of the first edit.
    package var expectedValues: [UInt8]?

    init() {}

    package init(_ edits: [APIKeyEdit], reason: String? = nil) {
        self.edits = edits
        self.reason = reason
    }

    /// The change without its other fields and its condition. Nil if it neither disables nor enables a key.
    package var onlyDisablingOrEnabling: EditAPIKeys? {
        let switches: [APIKeyEdit] = edits.filter { $0.isDisabled != nil }.map(\.onlyDisablingOrEnabling)
        return switches.isEmpty ? nil : EditAPIKeys(switches, reason: reason)
    }

    /// Divides the edits among changes that each fit into one log entry.
    package static func parts(of edits: [APIKeyEdit]) -> [EditAPIKeys] {
        // A comma follows each encoded edit.
        let batches: [[APIKeyEdit]] = ImportAPIKeys.batches(of: edits) { RecordEncoder.encode($0).count + 1 }
        return batches.map { EditAPIKeys($0) }
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("edits", &edits, max: ImportAPIKeys.countMax)
        visit("reason", &reason, .text, shown: true)
        visit("expected_values", &expectedValues, max: Self.expectedBytesMax)
    }

    /// The audit log shows the new values of a single edit, but only the IDs of several edits.
    func summarize(to writer: inout RecordWriter) {
        guard edits.count == 1 else {
            writer.putTokenIDs(edits.map(\.id))
            return
        }
        var edit: APIKeyEdit = edits[0]
        var summary = FieldSummary(writer: writer)
        edit.fields(&summary)
        writer = summary.writer
        if edit.metadata != nil { writer.put("metadata_changed", true) }
    }

    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        narrows(from: before, to: after, ignoringMetadata: false)
    }

    func narrows(from before: TrustState, to after: TrustState, ignoringMetadata: Bool) -> Bool {
        edits.contains { edit in
            guard let old = before.namedTokens[edit.id], let new = after.namedTokens[edit.id] else { return false }
            // The arguments are reversed: the key lost access if undoing the edit would widen it.
            let lostAccess: Bool = APIKeyEdit.widens(new, to: old, ignoringMetadata: ignoringMetadata)
            // A key that was widened may since have been revoked as a descendant of its editor.
            return lostAccess || after.revocation(covering: new.trace) != nil
        }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens", edits.count == 1 ? edits[0].id : nil) }

    func tokenSubjects(in state: TrustState) -> [String] { edits.map(\.subject) + edits.compactMap(\.newSubject) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        try checkValues(of: edits.first.flatMap { step.state.namedTokens[$0.id] })
        for edit in edits {
            var record = try edit.editedRecord(in: step.state, hold: step.hold(reason: reason), caller: step.trace)
            let endsImportedOverlap: Bool =
                edit.endsOverlap == true && record.apiKey?.prefix == nil && step.state.follows(.importedRotations)
            if endsImportedOverlap, let old: NamedTokenRecord = step.state.namedTokens[edit.id] {
                step.revokeSecrets(droppedFrom: old, in: record)
                record.token.apiKey?.isComplete = true
            }
            step.put(record)
        }
        return step.done("")
    }
}
