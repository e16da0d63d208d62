import HashTreeCollections

/// Records and trusts, in one log entry, a certificate that the proposer signed with the cluster CA.
package struct IssueCertificate: AppliedChange {
    static let kind = ChangeKind("issue_certificate", event: "certificate-issued")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .certificate) }
    var recordsTrace: Bool { true }

    /// The trust store entry to add. The `IssuedCertificateRecord` is stored separately, and outlives that entry.
    package var entry = NewCertificate()
    /// The content octets of the serial number's ASN.1 INTEGER.
    package var serial: [UInt8] = []
    package var expiresAt: Int64 = 0
    /// The lifetime of each renewed certificate. Nil if the owner cannot renew.
    package var renewsForSeconds: Int64?

    init() {}

    package init(entry: NewCertificate, serial: [UInt8], expiresAt: Int64) {
        self.entry = entry
        self.serial = serial
        self.expiresAt = expiresAt
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("entry", &entry)
        visit("serial", &serial)
        visit("expires_at", &expiresAt, .time, shown: true)
        visit(
            "renews_for_seconds", &renewsForSeconds, .range(CertificateRenewalRules.lifetimeSecondsRange), shown: true)
    }

    func checkWhole() throws(CommandRefusal) { try Check.serial(serial) }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", entry.fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        try step.checkWasNotIssued(entry.fingerprint)
        try step.checkRoomForIssuedCertificate()
        let result = try entry.apply(to: &step)
        if let renewsForSeconds, var record = step.state.certificates[entry.fingerprint] {
            record.renewsForSeconds = renewsForSeconds
            record.isRenewedThroughRole = step.roleID != nil
            step.put(record)
        }
        step.put(
            IssuedCertificateRecord(
                fingerprint: entry.fingerprint, serial: serial, subject: entry.name, expiresAt: expiresAt,
                issuedAt: step.now, issuedBy: step.author, trace: step.traceOfIssued(step.trace),
                roleID: step.shareOwner(step.roleID)))
        return result
    }
}
