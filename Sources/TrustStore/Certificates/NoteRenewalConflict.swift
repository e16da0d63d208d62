/// Records that a superseded certificate tried to renew with another key. Two parties may hold its private key.
package struct NoteRenewalConflict: AppliedChange {
    static let kind = ChangeKind("note_renewal_conflict", event: "certificate-renewal-conflict")
    var facts: ChangeFacts { .removal }

    /// The superseded certificate.
    var fingerprint = ""

    init() {}

    package init(fingerprint: String) { self.fingerprint = fingerprint }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard var record = step.state.certificateEntry(everNamed: fingerprint), record.history != nil else {
            throw CommandRefusal(.certificateUnknown, "Certificate not found")
        }
        // Only the time of the first conflict is kept.
        if record.history?.conflictAt == nil {
            record.history?.conflictAt = step.now
            step.put(record)
        }
        return step.done(record.fingerprint)
    }
}
