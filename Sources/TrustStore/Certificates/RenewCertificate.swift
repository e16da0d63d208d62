import HashTreeCollections

/// The limits and rules for certificates that the cluster CA renews at their holder's request.
package enum CertificateRenewalRules {
    /// The lifetimes for which the cluster CA issues client certificates.
    package static let lifetimeSecondsRange: ClosedRange<Int64> = 30...825 * 86_400
    /// How long the previous certificate stays trusted, unless it expires sooner.
    package static let overlapSeconds: Int64 = 86_400

    private static let backdatedSecondsMax: Int64 = 300

    /// How long before its issuance a renewable certificate begins. Other certificates begin years earlier, but the
    /// holder of a renewable one must be able to tell its lifetime.
    package static func backdatedSeconds(lifetime: Int64) -> Int64 { min(lifetime / 10, backdatedSecondsMax) }

    /// When a third of the lifetime is left, and the holder should renew.
    package static func dueAt(notBefore: Int64, notAfter: Int64) -> Int64 {
        let span = notAfter - notBefore
        return notAfter - (span - min(span / 11, backdatedSecondsMax)) / 3
    }

    package enum Obstacle: Sendable, Equatable {
        case notRenewable, revoked, expired
        /// Less than half of the lifetime has passed. An entry therefore has at most two unexpired certificates.
        case tooEarly(earliestAt: Int64)
    }

    /// Why the entry's current certificate cannot be renewed now, or nil if it can.
    package static func obstacle(to record: TrustedCertificateRecord, in state: TrustState, at now: Int64) -> Obstacle?
    {
        let fingerprints = [record.fingerprint] + (record.history?.fingerprints ?? []) + (record.renewal?.former ?? [])
        let isRevoked = fingerprints.contains {
            state.broadRevocations[RevocationTarget.name(ofCertificate: $0)] != nil
        }
        guard !isRevoked, state.revocation(covering: record.trace) == nil else { return .revoked }
        guard record.isRenewable else { return .notRenewable }
        guard let issued = state.issuedCertificates[record.fingerprint], now <= issued.expiresAt else {
            return .expired
        }
        let earliestAt = issued.issuedAt + (issued.expiresAt - issued.issuedAt + 1) / 2
        return now < earliestAt ? .tooEarly(earliestAt: earliestAt) : nil
    }
}

/// Replaces an entry's certificate with one that the proposer signed with the cluster CA. The entry keeps its trace.
package struct RenewCertificate: AppliedChange {
    static let kind = ChangeKind("renew_certificate", event: "certificate-renewed", since: 3)

    /// The certificate to replace. Of two concurrent renewals, the second no longer finds it.
    var fingerprint = ""
    var newFingerprint = ""
    /// DER.
    var certificate: [UInt8] = []
    var serial: [UInt8] = []
    var expiresAt: Int64 = 0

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
    }

    func checkWhole() throws(CommandRefusal) {
        guard (1...RevokedSerialsRecord.lengthMax).contains(serial.count) else {
            throw .invalid("serial", "must be 1 to \(RevokedSerialsRecord.lengthMax) bytes")
        }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard let old = step.state.certificates[fingerprint],
            CertificateRenewalRules.obstacle(to: old, in: step.state, at: step.now) == nil,
            var superseded = step.state.issuedCertificates[fingerprint]
        else {
            throw CommandRefusal(.certificateChanged, "the certificate cannot be renewed in its current state")
        }
        guard step.state.issuedCertificates[newFingerprint] == nil else {
            throw CommandRefusal(.certificateExists, "this certificate was issued before")
        }
        try step.checkMayBeTrusted(newFingerprint)
        forgetExpiredPredecessor(of: old, in: &step)
        try step.checkRoom(
            step.state.issuedCertificates.count, below: StateLimits.issuedCertificatesMax,
            "certificates issued by the cluster that have not expired")

        let history = RenewalHistory(
            firstFingerprint: old.firstFingerprint, previousFingerprint: fingerprint,
            previousCertificate: old.certificate,
            previousTrustedUntil: min(step.now + CertificateRenewalRules.overlapSeconds, superseded.expiresAt),
            conflictAt: old.history?.conflictAt,
            earlierPrefixes: old.history?.prefixesAfterRenewal(in: step.state) ?? [])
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
        return step.done(newFingerprint)
    }

    /// It expired without being revoked, so no CRL needs it. Short lifetimes would otherwise fill the table.
    private func forgetExpiredPredecessor(of record: TrustedCertificateRecord, in step: inout Step) {
        guard let fingerprint = record.history?.previousFingerprint,
            let issued = step.state.issuedCertificates[fingerprint], issued.expiresAt < step.now
        else { return }
        step.remove(IssuedCertificateRecord.self, fingerprint)
    }
}

/// Records that a superseded certificate tried to renew with another key. Two parties may hold its private key.
package struct NoteRenewalConflict: AppliedChange {
    static let kind = ChangeKind("note_renewal_conflict", event: "certificate-renewal-conflict", since: 3)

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
            history?.conflictAt = nil
            return
        }
        guard renewsForSeconds == nil else { return }
        guard let issued = state.issuedCertificates[fingerprint] else {
            throw .invalid("renewable", "can be true only for a certificate that the cluster CA issued")
        }
        let range = CertificateRenewalRules.lifetimeSecondsRange
        renewsForSeconds = min(max(issued.expiresAt - issued.issuedAt, range.lowerBound), range.upperBound)
    }
}
