/// Undoes the revocation of a subject, a certificate or a CA. Other revocations are permanent.
package struct WithdrawRevocation: AppliedChange {
    static let kind = ChangeKind("withdraw_revocation", event: "revocation-deleted")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .recorded(.revocation)) }

    package var id = ""
    /// For the audit log.
    private var revokedSubject: String?

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key, shown: true)
        visit("subject", &revokedSubject, shown: true, since: 5)
    }

    mutating func nameSubject(in state: TrustState) {
        if case .subject(let subject, _)? = state.broadRevocation(id: id)?.target { revokedSubject = subject }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("revocations", id) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        // Revocations of single tokens are not searched. There may be millions, and all members would scan them
        // concurrently.
        guard let record = step.state.broadRevocation(id: id) else {
            throw CommandRefusal(
                .revocationUnknown, "no subject or certificate is revoked under this id; a revoked token stays revoked")
        }
        guard record.target.canBeWithdrawn else {
            throw CommandRefusal(.revocationFinal, "only revocations of subjects and certificates can be withdrawn")
        }
        step.removeRevocation(record)
        return step.done(id)
    }
}
