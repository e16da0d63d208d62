import HashTreeCollections

/// Replaces an entry's certificate with one that the proposer signed with the cluster CA. The entry keeps its trace.
package struct RenewCertificate: AppliedChange {
    static let kind = ChangeKind("renew_certificate", event: "certificate-renewed")
    var facts: ChangeFacts { ChangeFacts(access: terms.isForced ? .removed : .kept, trust: .certificate) }

    /// The certificate to replace. Of two concurrent renewals, the second no longer finds it.
    var fingerprint = ""
    var newFingerprint = ""
    /// DER.
    var certificate: [UInt8] = []
    var serial: [UInt8] = []
    var expiresAt: Int64 = 0
    /// Whether the renewal is forced, follows a CA rotation, or presents a certificate that has no record.
    package var terms = RenewalTerms()

    init() {}

    package init(fingerprint: String, newFingerprint: String, certificate: [UInt8], serial: [UInt8], expiresAt: Int64) {
        self.fingerprint = fingerprint
        self.newFingerprint = newFingerprint
        self.certificate = certificate
        self.serial = serial
        self.expiresAt = expiresAt
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("new_fingerprint", &newFingerprint, .fingerprint, shown: "replaced_by")
        visit("certificate", &certificate, .blob)
        visit("serial", &serial)
        visit("expires_at", &expiresAt, .time, shown: true)
        visit("is_forced", &terms.isForced, absent: false)
        visit("is_for_new_authority", &terms.isForNewAuthority, absent: false)
        visit("unrecorded", &terms.unrecorded)
    }

    func summarize(to writer: inout RecordWriter) {
        if terms.isForced { writer.put("forced", true) }
        if terms.isForNewAuthority { writer.put("new_authority", true) }
        if let lost = terms.unrecorded?.fingerprint, lost != fingerprint { writer.put("recovered", lost) }
    }

    func checkWhole() throws(CommandRefusal) { try Check.serial(serial) }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard let old = step.state.certificates[fingerprint],
            CertificateRenewalRules.obstacle(to: old, on: terms, in: step.state, at: step.now) == nil,
            let presented = presentedRecord(of: old, in: step)
        else {
            throw CommandRefusal(.certificateChanged, "the certificate cannot be renewed in its current state")
        }
        try step.checkWasNotIssued(newFingerprint)
        try step.checkMayBeTrusted(newFingerprint)
        forgetExpiredPredecessors(of: old, in: &step)
        try step.checkRoomForIssuedCertificate()
        try checkRole(of: old, in: step)

        let isConflict: Bool = isConflict(for: old, in: step.state)
        let history: RenewalHistory = history(of: old, replacing: presented, in: step)
        replaceEntry(old, history: history, in: &step)
        step.put(
            IssuedCertificateRecord(
                fingerprint: newFingerprint, serial: serial, subject: presented.subject, expiresAt: expiresAt,
                issuedAt: step.now, issuedBy: step.author, trace: step.traceOfIssued(old.trace),
                roleID: step.shareOwner(old.roleID)))
        markSuperseded(presented, in: &step)
        // If the client presented a lost certificate, the entry's stored certificate is superseded too.
        if presented.fingerprint != fingerprint, let displaced = step.state.issuedCertificates[fingerprint] {
            markSuperseded(displaced, in: &step)
        }
        if history.isPreviousEnded { try endPredecessors(in: history, roleID: old.roleID, in: &step) }
        if isConflict, step.state.supports(.endedCredentials) { try step.block(renewable: newFingerprint) }
        return step.done(newFingerprint)
    }

    /// Whether the client presents a certificate that a restore has lost, and another party has renewed the entry since.
    private func isConflict(for record: TrustedCertificateRecord, in state: TrustState) -> Bool {
        terms.lostCertificate(of: record) != nil && record.position.epoch == state.epoch
    }

    /// Puts the unexpired predecessors into the cluster's CRL. Any of their keys may be the leaked one.
    private func endPredecessors(in history: RenewalHistory, roleID: String?, in step: inout Step)
        throws(CommandRefusal)
    {
        for fingerprint in history.unexpiredFingerprints(in: step.state, at: step.now) {
            guard step.state.broadRevocations[RevocationTarget.name(ofFormerCertificate: fingerprint)] == nil else {
                continue
            }
            if let roleID { try RoleQuota.Table.broadRevocations.checkRoom(of: roleID, in: step.state, at: step.now) }
            try step.blockFormerCertificate(
                fingerprint, until: step.state.issuedCertificates[fingerprint]?.expiresAt, roleID: roleID)
        }
    }

    /// Stores the entry under its new fingerprint, and links its superseded certificates to that fingerprint.
    private func replaceEntry(_ old: TrustedCertificateRecord, history: RenewalHistory, in step: inout Step) {
        var record = old
        record.entry.fingerprint = newFingerprint
        record.entry.certificate = certificate
        record.tokenHash = nil
        record.history = history
        step.unlinkSupersededCertificates(of: old)
        step.remove(TrustedCertificateRecord.self, fingerprint)
        step.put(record)
        for superseded in history.fingerprints {
            step.put(SupersededCertificateRecord(fingerprint: superseded, currentFingerprint: newFingerprint))
        }
    }

    private func markSuperseded(_ issued: IssuedCertificateRecord, in step: inout Step) {
        var record = issued
        record.isSuperseded = true
        step.put(record)
    }

    /// The record of the certificate that the client presented. For an unrecorded certificate, a new record is returned
    /// but not stored.
    private func presentedRecord(of record: TrustedCertificateRecord, in step: Step) -> IssuedCertificateRecord? {
        guard let unrecorded = terms.unrecorded else { return step.state.issuedCertificates[fingerprint] }
        return IssuedCertificateRecord(
            fingerprint: unrecorded.fingerprint, serial: unrecorded.serial, subject: record.name,
            expiresAt: unrecorded.expiresAt, issuedAt: step.now, issuedBy: step.author, trace: record.trace,
            roleID: record.roleID)
    }

    /// Checks the role's limits and its share of the table. The role may have changed since the proposer signed the
    /// certificate. If the entry renews through a role that was removed, `obstacle` has already rejected the command.
    private func checkRole(of record: TrustedCertificateRecord, in step: Step) throws(CommandRefusal) {
        guard let roleID = record.roleID, record.isRenewedThroughRole || terms.isForced else { return }
        if record.isRenewedThroughRole {
            try step.state.roles[roleID]?.checkCertificate(record.entry, expiresAt: expiresAt, at: step.now)
        }
        try RoleQuota.Table.issuedCertificates.checkRoom(of: roleID, in: step.state, at: step.now)
    }

    /// The entry's history after this renewal.
    private func history(of old: TrustedCertificateRecord, replacing presented: IssuedCertificateRecord, in step: Step)
        -> RenewalHistory
    {
        // Set if the client presented a certificate from a renewal that a restore removed from the state.
        let lost: UnrecordedCertificate? = terms.lostCertificate(of: old)
        // A forced renewal has no overlap, so the previous certificate's last trusted second is already over.
        let overlapEndsAt: Int64 = terms.isForced ? step.now - 1 : step.now + CertificateRenewalRules.overlapSeconds
        var history = RenewalHistory(
            firstFingerprint: old.firstFingerprint, previousFingerprint: presented.fingerprint,
            previousCertificate: lost?.certificate ?? old.certificate,
            previousTrustedUntil: min(overlapEndsAt, presented.expiresAt), conflictAt: old.history?.conflictAt,
            earlierPrefixes: old.history?.prefixesAfterRenewal(in: step.state) ?? [])
        guard step.state.follows(.renewalTerms) else { return history }

        history.isPreviousEnded = terms.isForced && step.state.supports(.endedCredentials)
        history.position = RenewalSerial(serial)?.position ?? old.history?.position
        history.continuedFrom = old.lastPosition(before: step.state.epoch)
        var displaced: [String] = old.history?.unexpiredFingerprints(in: step.state, at: step.now) ?? []
        if let lost {
            history.continuedFrom = RenewalSerial(lost.serial)?.position
            displaced.append(fingerprint)
            let takesTime: Bool = history.conflictAt == nil || step.state.supports(.endedCredentials)
            if isConflict(for: old, in: step.state), takesTime { history.conflictAt = step.now }
        }
        history.displacedFingerprints = displaced.suffix(RenewalHistory.displacedMax)
        return history
    }

    /// Deletes the records of the entry's superseded certificates that have expired. They were not revoked, so no CRL
    /// needs them. Short lifetimes would otherwise fill the table.
    private func forgetExpiredPredecessors(of record: TrustedCertificateRecord, in step: inout Step) {
        for fingerprint in record.history?.recentFingerprints ?? [] {
            guard let issued = step.state.issuedCertificates[fingerprint], issued.expiresAt < step.now else { continue }
            step.remove(IssuedCertificateRecord.self, fingerprint)
        }
    }
}
