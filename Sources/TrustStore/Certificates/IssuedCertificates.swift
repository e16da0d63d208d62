import HashTreeCollections

/// Records and trusts, in one log entry, a certificate that the proposer signed with the cluster CA.
package struct IssueCertificate: AppliedChange {
    static let kind = ChangeKind("issue_certificate", event: "certificate-issued")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .certificate) }
    var recordsTrace: Bool { true }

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
            "renews_for_seconds", &renewsForSeconds, .range(CertificateRenewalRules.lifetimeSecondsRange), shown: true,
            since: 3)
    }

    func checkWhole() throws(CommandRefusal) {
        guard (1...RevokedSerialsRecord.lengthMax).contains(serial.count) else {
            throw .invalid("serial", "must be 1 to \(RevokedSerialsRecord.lengthMax) bytes")
        }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", entry.fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.issuedCertificates[entry.fingerprint] == nil else {
            throw CommandRefusal(.certificateExists, "this certificate was issued before")
        }
        try step.checkRoom(
            step.state.issuedCertificates.count, below: StateLimits.issuedCertificatesMax,
            "certificates issued by the cluster that have not expired")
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

/// A client certificate signed by the cluster CA. The record is kept until after the certificate expires, even if it is
/// not trusted. It maps the fingerprint in a revocation to the serial number that the cluster's CRL needs.
package struct IssuedCertificateRecord: Sendable, Equatable {
    package var fingerprint = ""
    /// The content octets of the serial number's ASN.1 INTEGER.
    package var serial: [UInt8] = []
    package var subject = ""
    package var expiresAt: Int64 = 0
    package var issuedAt: Int64 = 0
    package var issuedBy = ""
    /// True after a renewal replaced the certificate. A trusted CA must not accept it once its entry stops accepting
    /// it.
    package var isSuperseded = false
    /// Links the certificate to its issuer after its trust store entry is removed.
    package var trace = IssuanceTrace()
    /// The role in whose share the record counts.
    package var roleID: String?

    /// How long the record is kept after the certificate expires. A revoked certificate must appear in one more CRL
    /// after its expiry (RFC 5280 §3.3), and this period is longer than the lifetime of any CRL.
    package static let keptSeconds: Int64 = 8 * 86_400
}

extension IssuedCertificateRecord: TableRow {
    static let collection = StateCollection("issued_certificates")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, IssuedCertificateRecord>>? {
        \.issuedCertificates
    }
    var key: String { fingerprint }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint)
        visit("serial", &serial)
        visit("subject", &subject)
        visit("expires_at", &expiresAt)
        visit("issued_at", &issuedAt)
        visit("issued_by", &issuedBy)
        visit("is_superseded", &isSuperseded, absent: false)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("role_id", &roleID)
    }
}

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
        let gone = step.state.forgettableCertificates(at: now).map(\.fingerprint).sorted()
        for fingerprint in gone.prefix(Self.countMax) { step.remove(IssuedCertificateRecord.self, fingerprint) }
        step.forgetRemovedMembers(leavingRoom: false)
        return step.done("")
    }
}
