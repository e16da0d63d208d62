/// Undoes one revocation, and leaves everything revoked that another one covers.
///
/// Revocations of tokens, keys, issuers and sessions are permanent. So are those of descendants and of all tokens, unless
/// they were stored as reversible.
package struct WithdrawRevocation: AppliedChange {
    static let kind = ChangeKind("withdraw_revocation", event: "revocation-deleted")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .recorded(.revocation)) }

    package var id = ""
    /// For the audit log.
    private var revokedSubject: String?
    private var revokedCertificate: String?

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key, shown: true)
        visit("subject", &revokedSubject, shown: true)
        visit("fingerprint", &revokedCertificate, shown: true)
    }

    mutating func nameSubject(in state: TrustState) {
        switch state.broadRevocation(id: id)?.target {
        case .subject(let subject, _)?: revokedSubject = subject
        case .certificate(let fingerprint)?: revokedCertificate = fingerprint
        default: break
        }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("revocations", id) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        if step.state.follows(.reversibleRevocations), let record = step.state.descendantRevocation(id: id) {
            guard let group: RevocationGroup = record.group else { throw Self.permanent }
            step.removeDescendantRevocations(inGroup: group.id)
            Self.releaseParts(of: group, &step)
            return step.done(id)
        }
        // Revocations of single tokens are not searched. There may be millions, and all members would scan them
        // concurrently.
        guard let record = step.state.broadRevocation(id: id) else {
            throw CommandRefusal(
                .revocationUnknown, "no subject or certificate is revoked under this id; a revoked token stays revoked")
        }
        guard record.canBeWithdrawn else { throw Self.permanent }
        if record.target.kind == .everything {
            step.removeRevocationOfEverything(id: id)
        } else {
            Self.withdraw(record, &step)
        }
        return step.done(id)
    }

    /// Members store and compare this text. `RefusalWording` has the text that callers see.
    private static let permanent = CommandRefusal(
        .revocationFinal, "only revocations of subjects and certificates can be withdrawn")

    private static func withdraw(_ record: BroadRevocationRecord, _ step: inout Step) {
        step.removeRevocation(record)
        if var rest: BroadRevocationRecord = remainder(of: record, in: step.state) {
            // The new ID keeps a repeated request from undoing this revocation too.
            rest.index = step.index
            step.addToStack(rest)
        } else if record.target.kind == .subject, let group: RevocationGroup = record.group {
            releaseParts(of: group, &step)
        }
    }

    /// Undoes the parts of a group, except for those that another revocation needs.
    private static func releaseParts(of group: RevocationGroup, _ step: inout Step) {
        for part in step.state.revocations(inGroup: group.id) where part.group?.isPart == true {
            // Removing an earlier part of the same certificate changes the key of this one.
            guard let current: BroadRevocationRecord = step.state.broadRevocation(id: part.id) else { continue }
            if let rest: BroadRevocationRecord = remainder(of: current, in: step.state) {
                step.put(rest)
            } else {
                step.removeRevocation(current)
            }
        }
    }

    /// What must stay stored in place of a record, because other revocations rely on it. Nil if none does.
    private static func remainder(of record: BroadRevocationRecord, in state: TrustState) -> BroadRevocationRecord? {
        var rest: BroadRevocationRecord = record
        guard let cutoff: Int64 = record.absorbedCutoff else {
            rest.group = state.group(covering: record)?.part
            return rest.group == nil ? nil : rest
        }
        rest.absorbedCutoff = nil
        if case .subject(let subject, _) = record.target {
            rest.target = .subject(subject, before: cutoff)
        } else {
            rest.group = nil
        }
        return rest
    }
}
