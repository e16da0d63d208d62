import HashTreeCollections

/// The limits and rules for certificates that the cluster CA renews at their holder's request.
package enum CertificateRenewalRules {
    /// The lifetimes for which the cluster CA issues client certificates.
    package static let lifetimeSecondsRange: ClosedRange<Int64> = 30...825 * 86_400
    /// How long the previous certificate stays trusted, unless it expires sooner.
    package static let overlapSeconds: Int64 = 86_400
    /// A renewal cannot be forced while the entry has this many superseded certificates that have not expired.
    package static let forcedRenewalsMax: Int = 5

    private static let backdatedSecondsMax: Int64 = 300

    /// How long before its issuance a renewable certificate begins. Other certificates begin years earlier, but the
    /// holder of a renewable one must be able to tell its lifetime.
    package static func backdatedSeconds(lifetime: Int64) -> Int64 { min(lifetime / 10, backdatedSecondsMax) }

    /// When a third of the lifetime is left, and the holder should renew.
    package static func dueAt(notBefore: Int64, notAfter: Int64) -> Int64 {
        let span = notAfter - notBefore
        return notAfter - (span - min(span / 11, backdatedSecondsMax)) / 3
    }

    package enum Obstacle: Error, Equatable {
        case unknown, notRenewable, revoked, expired
        /// The role through which the certificate was issued has been removed, or no longer allows it.
        case roleForbids
        /// Less than half of the lifetime has passed. This limits the number of unexpired certificates of an entry.
        case tooEarly(earliestAt: Int64)
        /// A forced renewal would exceed `forcedRenewalsMax`.
        case tooOften
    }

    /// Why the entry cannot be renewed now, or nil if it can.
    package static func obstacle(
        to record: TrustedCertificateRecord, on terms: RenewalTerms, in state: TrustState, at now: Int64
    ) -> Obstacle? {
        var fingerprints = [record.fingerprint] + (record.history?.fingerprints ?? []) + (record.renewal?.former ?? [])
        let lost: UnrecordedCertificate? = terms.lostCertificate(of: record)
        if let lost {
            guard state.isLost(lost, of: record) else { return .unknown }
            fingerprints.append(lost.fingerprint)
        }
        let isRevoked = fingerprints.contains {
            state.broadRevocations[RevocationTarget.name(ofCertificate: $0)] != nil
        }
        guard !isRevoked, state.revocation(covering: record.trace) == nil else { return .revoked }
        guard record.isRenewable else { return .notRenewable }
        guard lifetime(of: record, in: state) != nil else { return .roleForbids }
        let issued: IssuedCertificateRecord? = lost == nil ? state.issuedCertificates[record.fingerprint] : nil
        guard let expiresAt: Int64 = issued?.expiresAt ?? terms.unrecorded?.expiresAt,
            now <= expiresAt + state.settings.renewAfterExpirySeconds
        else { return .expired }
        if terms.isForced {
            let count: Int = record.history?.unexpiredFingerprints(in: state, at: now).count ?? 0
            return count < forcedRenewalsMax ? nil : .tooOften
        }
        guard let issued, !terms.isForNewAuthority else { return nil }
        let earliestAt = issued.issuedAt + (issued.expiresAt - issued.issuedAt + 1) / 2
        return now < earliestAt ? .tooEarly(earliestAt: earliestAt) : nil
    }

    /// The lifetime of the entry's next certificate. Nil if it is not renewable, or if its role no longer allows it.
    package static func lifetime(of record: TrustedCertificateRecord, in state: TrustState) -> Int64? {
        guard record.isRenewedThroughRole else { return record.renewsForSeconds }
        return lifetime(of: record, through: record.roleID.flatMap { state.roles[$0] })
    }

    /// The same for an entry that renews through `role`, which is nil if it has been removed.
    package static func lifetime(of record: TrustedCertificateRecord, through role: RoleRecord?) -> Int64? {
        guard let role, let seconds: Int64 = record.renewsForSeconds.map(role.lifetime(default:)),
            lifetimeSecondsRange.contains(seconds),
            (try? role.checkCertificate(name: record.name, isRestricted: record.isRestricted, projects: record.projects))
                != nil
        else { return nil }
        return seconds
    }
}

/// How a renewal differs from an ordinary one.
package struct RenewalTerms: Sendable, Equatable {
    /// The key may have leaked, so the previous certificate gets no overlap.
    package var isForced: Bool = false
    /// The proposer found that the current cluster CA did not sign the certificate.
    package var isForNewAuthority: Bool = false
    package var unrecorded: UnrecordedCertificate?

    package init() {}

    func lostCertificate(of record: TrustedCertificateRecord) -> UnrecordedCertificate? {
        unrecorded?.fingerprint == record.fingerprint ? nil : unrecorded
    }
}

/// Replaces an entry's certificate with one that the proposer signed with the cluster CA. The entry keeps its trace.
package struct RenewCertificate: AppliedChange {
    static let kind = ChangeKind("renew_certificate", event: "certificate-renewed", since: 3)
    var facts: ChangeFacts { ChangeFacts(access: terms.isForced ? .removed : .kept, trust: .certificate) }

    /// The certificate to replace. Of two concurrent renewals, the second no longer finds it.
    var fingerprint = ""
    var newFingerprint = ""
    /// DER.
    var certificate: [UInt8] = []
    var serial: [UInt8] = []
    var expiresAt: Int64 = 0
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
        let level: Int64 = Feature.renewalTerms.level
        visit("is_forced", &terms.isForced, absent: false, since: level)
        visit("is_for_new_authority", &terms.isForNewAuthority, absent: false, since: level)
        visit("unrecorded", &terms.unrecorded, since: level)
    }

    func summarize(to writer: inout RecordWriter) {
        if terms.isForced { writer.put("forced", true) }
        if terms.isForNewAuthority { writer.put("new_authority", true) }
        if let lost = terms.unrecorded?.fingerprint, lost != fingerprint { writer.put("recovered", lost) }
    }

    func checkWhole() throws(CommandRefusal) {
        guard (1...RevokedSerialsRecord.lengthMax).contains(serial.count) else {
            throw .invalid("serial", "must be 1 to \(RevokedSerialsRecord.lengthMax) bytes")
        }
    }

    func repetition(in state: TrustState) -> Repetition { .implied }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard let old = step.state.certificates[fingerprint],
            CertificateRenewalRules.obstacle(to: old, on: terms, in: step.state, at: step.now) == nil,
            var superseded = presentedRecord(of: old, in: step)
        else {
            throw CommandRefusal(.certificateChanged, "the certificate cannot be renewed in its current state")
        }
        guard step.state.issuedCertificates[newFingerprint] == nil else {
            throw CommandRefusal(.certificateExists, "this certificate was issued before")
        }
        try step.checkMayBeTrusted(newFingerprint)
        forgetExpiredPredecessors(of: old, in: &step)
        try step.checkRoom(
            step.state.issuedCertificates.count, below: StateLimits.issuedCertificatesMax,
            "certificates issued by the cluster that have not expired")
        try checkRole(of: old, in: step)

        let history: RenewalHistory = history(of: old, replacing: superseded, in: step)
        var record = old
        record.entry.fingerprint = newFingerprint
        record.entry.certificate = certificate
        record.tokenHash = nil
        record.history = history
        step.unlinkSupersededCertificates(of: old)
        step.remove(TrustedCertificateRecord.self, fingerprint)
        step.put(record)
        for fingerprint in history.fingerprints {
            step.put(SupersededCertificateRecord(fingerprint: fingerprint, currentFingerprint: newFingerprint))
        }
        step.put(
            IssuedCertificateRecord(
                fingerprint: newFingerprint, serial: serial, subject: superseded.subject, expiresAt: expiresAt,
                issuedAt: step.now, issuedBy: step.author, trace: step.traceOfIssued(old.trace),
                roleID: step.shareOwner(old.roleID)))
        superseded.isSuperseded = true
        step.put(superseded)
        if superseded.fingerprint != fingerprint, var displaced = step.state.issuedCertificates[fingerprint] {
            displaced.isSuperseded = true
            step.put(displaced)
        }
        return step.done(newFingerprint)
    }

    /// The record of the certificate that the client presented.
    private func presentedRecord(of record: TrustedCertificateRecord, in step: Step) -> IssuedCertificateRecord? {
        guard let unrecorded = terms.unrecorded else { return step.state.issuedCertificates[fingerprint] }
        return IssuedCertificateRecord(
            fingerprint: unrecorded.fingerprint, serial: unrecorded.serial, subject: record.name,
            expiresAt: unrecorded.expiresAt, issuedAt: step.now, issuedBy: step.author, trace: record.trace,
            roleID: record.roleID)
    }

    /// The role may have changed since the proposer signed the certificate.
    private func checkRole(of record: TrustedCertificateRecord, in step: Step) throws(CommandRefusal) {
        guard let roleID = record.roleID, record.isRenewedThroughRole || terms.isForced else { return }
        if record.isRenewedThroughRole {
            try step.state.roles[roleID]?.checkCertificate(record.entry, expiresAt: expiresAt, at: step.now)
        }
        try RoleQuota.Table.issuedCertificates.checkRoom(of: roleID, in: step.state, at: step.now)
    }

    private func history(of old: TrustedCertificateRecord, replacing presented: IssuedCertificateRecord, in step: Step)
        -> RenewalHistory
    {
        let lost: UnrecordedCertificate? = terms.lostCertificate(of: old)
        let overlapEndsAt: Int64 = terms.isForced ? step.now - 1 : step.now + CertificateRenewalRules.overlapSeconds
        var history = RenewalHistory(
            firstFingerprint: old.firstFingerprint, previousFingerprint: presented.fingerprint,
            previousCertificate: lost?.certificate ?? old.certificate,
            previousTrustedUntil: min(overlapEndsAt, presented.expiresAt), conflictAt: old.history?.conflictAt,
            earlierPrefixes: old.history?.prefixesAfterRenewal(in: step.state) ?? [])
        guard step.state.supports(.renewalTerms) else { return history }

        history.position = RenewalSerial(serial)?.position ?? old.history?.position
        history.continuedFrom = old.position.epoch < step.state.epoch ? old.position : old.history?.continuedFrom
        var displaced: [String] = old.history?.unexpiredFingerprints(in: step.state, at: step.now) ?? []
        if let lost {
            history.continuedFrom = RenewalSerial(lost.serial)?.position
            displaced.append(fingerprint)
            // Another party has renewed this entry since the rebuild.
            if old.position.epoch == step.state.epoch { history.conflictAt = history.conflictAt ?? step.now }
        }
        history.displacedFingerprints = displaced.suffix(RenewalHistory.displacedMax)
        return history
    }

    /// They expired without being revoked, so no CRL needs them. Short lifetimes would otherwise fill the table.
    private func forgetExpiredPredecessors(of record: TrustedCertificateRecord, in step: inout Step) {
        for fingerprint in record.history?.recentFingerprints ?? [] {
            guard let issued = step.state.issuedCertificates[fingerprint], issued.expiresAt < step.now else { continue }
            step.remove(IssuedCertificateRecord.self, fingerprint)
        }
    }
}

/// Records that a superseded certificate tried to renew with another key. Two parties may hold its private key.
package struct NoteRenewalConflict: AppliedChange {
    static let kind = ChangeKind("note_renewal_conflict", event: "certificate-renewal-conflict", since: 3)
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
        if record.history?.conflictAt == nil {
            record.history?.conflictAt = step.now
            step.put(record)
        }
        return step.done(record.fingerprint)
    }
}

extension TrustedCertificateRecord {
    /// Turning renewal off also dismisses a conflict. Turning it on keeps the lifetime of the current certificate.
    mutating func setRenewable(_ isRenewable: Bool, in state: TrustState) throws(CommandRefusal) {
        guard isRenewable else {
            renewsForSeconds = nil
            isRenewedThroughRole = false
            history?.conflictAt = nil
            return
        }
        guard renewsForSeconds == nil else { return }
        guard let issued = state.issuedCertificates[fingerprint] else {
            throw .invalid("renewable", "can be true only for a certificate that the cluster CA issued")
        }
        // Its successors would count as lost renewals of the new entry.
        guard !issued.isSuperseded || !state.supports(.renewalTerms) else {
            throw CommandRefusal(.certificateSuperseded, arguments: [])
        }
        let range = CertificateRenewalRules.lifetimeSecondsRange
        renewsForSeconds = min(max(issued.expiresAt - issued.issuedAt, range.lowerBound), range.upperBound)
    }
}
