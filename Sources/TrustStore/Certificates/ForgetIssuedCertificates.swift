/// Deletes the records of issued certificates and removed members whose retention period has passed.
package struct ForgetIssuedCertificates: AppliedChange {
    static let kind = ChangeKind("forget_issued_certificates", event: "certificates-forgotten")
    var facts: ChangeFacts { .removal }

    /// The maximum number of certificate records that one log entry deletes. The next entry continues with the rest.
    static let countMax = 1_000

    package init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {}

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let now = step.now
        let forgettable = step.state.forgettableCertificates(at: now).map(\.fingerprint).sorted()
        for fingerprint in forgettable.prefix(Self.countMax) { step.remove(IssuedCertificateRecord.self, fingerprint) }
        step.forgetRemovedMembers(leavingRoom: false)
        return step.done("")
    }
}
