/// Adds a certificate to the trust store. The proposer has already parsed it and validated its key and validity period.
package struct NewCertificate: AppliedChange {
    static let kind = ChangeKind("add_certificate", event: "certificate-created")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .certificate) }
    var recordsTrace: Bool { true }

    /// The SHA-256 of the DER, as 64 lowercase hexadecimal digits. It is the certificate's only identifier.
    package var fingerprint = ""
    /// DER.
    package var certificate: [UInt8] = []
    package var type = TrustedCertificateType.client
    /// Display name. Two entries may have the same name.
    package var name = ""
    package var summary = ""
    /// True if the owner has no administrative access and can use only `projects`.
    package var isRestricted = false
    /// The projects that a restricted certificate can use. Empty means none.
    package var projects: [String] = []

    init() {}

    package init(
        fingerprint: String, certificate: [UInt8], type: TrustedCertificateType, name: String, summary: String = "",
        isRestricted: Bool = false, projects: [String] = []
    ) {
        self.fingerprint = fingerprint
        self.certificate = certificate
        self.type = type
        self.name = name
        self.summary = summary
        self.isRestricted = isRestricted
        self.projects = projects
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("certificate", &certificate, .blob)
        visit("type", &type, shown: true)
        visit("name", &name, .text, shown: true)
        visit("summary", &summary, .remark)
        visit("is_restricted", &isRestricted, shown: "restricted")
        visit("projects", &projects, .projects, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult { try trust(in: &step) }

    /// Stores the trust store entry. The optional parameters describe the enrollment token that adds the certificate.
    /// Without them, the creator, the trace and the role are those of the command's actor.
    ///
    /// - Parameter inviter: The creator of the enrollment token.
    func trust(
        in step: inout Step, tokenHash: [UInt8]? = nil, invitedBy inviter: String? = nil, trace: IssuanceTrace? = nil,
        roleID: String? = nil
    ) throws(CommandRefusal) -> CommandResult {
        try step.checkMayBeTrusted(fingerprint)
        try step.checkRoom(step.state.certificates.count, below: StateLimits.certificatesMax, "trusted certificates")
        step.unblockFormerCertificate(fingerprint)
        var record = TrustedCertificateRecord(
            entry: self, tokenHash: tokenHash, createdAt: step.now, createdBy: inviter ?? step.author)
        record.trace = trace ?? step.trace
        record.roleID = roleID ?? step.roleID
        step.put(record)
        return step.done(fingerprint)
    }
}
