import HashTreeCollections
package import Raft

/// Removes an entry from the trust store.
package struct RemoveCertificate: AppliedChange {
    static let kind = ChangeKind("remove_certificate", event: "certificate-deleted")
    var facts: ChangeFacts { .removal }

    package var fingerprint = ""
    /// The removal is rejected if the entry has a different version. Nil skips the check.
    package var expectedVersion: LogIndex?
    /// The certificate's expiry, if a trusted CA could accept it until then. Nil if no CA could. The certificate is
    /// blocked until that time, so that removing its entry does not give it the access that the CA grants.
    package var until: Int64?
    /// For the audit log.
    private var displayName: String?

    init() {}

    package init(fingerprint: String, expectedVersion: LogIndex?, until: Int64? = nil) {
        self.fingerprint = fingerprint
        self.expectedVersion = expectedVersion
        self.until = until
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("expected_version", &expectedVersion)
        visit("until", &until)
        visit("display_name", &displayName, shown: "name")
    }

    mutating func nameSubject(in state: TrustState) {
        displayName = state.certificates[fingerprint]?.name
    }

    func remnant(in state: TrustState) -> TrustChangeRecord? { state.certificates[fingerprint]?.remnant }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let record = try step.certificate(fingerprint, expecting: expectedVersion)
        step.unlinkSupersededCertificates(of: record)
        step.remove(TrustedCertificateRecord.self, fingerprint)
        try step.blockFormerCertificate(fingerprint, until: until)
        return step.done(fingerprint)
    }
}
