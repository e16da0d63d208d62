import HashTreeCollections

/// Records that a superseded certificate tried to renew with another key, and revokes the entry. Two parties may hold its
/// private key, and the cluster cannot tell which of them is the owner.
package struct NoteRenewalConflict: AppliedChange {
    static let kind = ChangeKind("note_renewal_conflict", event: "certificate-renewal-conflict")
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
        guard !step.state.knowsConflict(of: record) else { return step.done(record.fingerprint) }
        record.history?.conflictAt = step.now
        step.put(record)
        if step.state.supports(.endedCredentials) { try step.block(renewable: record.fingerprint) }
        return step.done(record.fingerprint)
    }
}

extension TrustState {
    /// Each certificate is blocked only once, so that the other party cannot overrule an administrator's undo.
    package func knowsConflict(of record: TrustedCertificateRecord) -> Bool {
        guard let conflictAt: Int64 = record.history?.conflictAt else { return false }
        return !supports(.endedCredentials) || conflictAt >= issuedCertificates[record.fingerprint]?.issuedAt ?? 0
    }

    /// Whether a conflict has revoked the entry, and no administrator has decided about it.
    package func isBlockedByConflict(_ record: TrustedCertificateRecord) -> Bool {
        guard let conflictAt: Int64 = record.history?.conflictAt else { return false }
        let revocations: [BroadRevocationRecord] = revocations(
            named: RevocationTarget.name(ofCertificate: record.fingerprint))
        return revocations.map(\.createdAt) == [conflictAt]
    }
}

extension Step {
    mutating func block(renewable fingerprint: String) throws(CommandRefusal) {
        let revocation = Revoke(.certificate(fingerprint: fingerprint), reason: "two keys have claimed its renewal")
        _ = try revocation.apply(to: &self)
    }
}
