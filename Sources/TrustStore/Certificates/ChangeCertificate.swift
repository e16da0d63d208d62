import HashTreeCollections
package import Raft

/// Updates a trust store entry. Nil fields are left unchanged. The type cannot be changed.
package struct ChangeCertificate: AppliedChange {
    static let kind = ChangeKind("change_certificate", event: "certificate-updated")
    var facts: ChangeFacts {
        let access: ChangeFacts.Access = replacement == nil ? .edited(narrows: narrows) : .removed
        return ChangeFacts(access: access, trust: .recorded(.certificate))
    }

    /// The new certificate of the entry. The previous certificate stops being trusted at the same moment.
    package struct Replacement: Sendable, Equatable, Record {
        package var fingerprint = ""
        /// DER.
        package var certificate: [UInt8] = []
        /// The time until which a trusted CA could accept the previous certificate. Nil if no CA could.
        package var formerUntil: Int64?
        /// The limit on the validity of certificates with which the owner may renew. It is set only if the owner renews
        /// their own certificate. An allowance from an earlier renewal takes precedence.
        package var allowance: Renewal.Allowance?

        init() {}

        package init(
            fingerprint: String, certificate: [UInt8], formerUntil: Int64? = nil, allowance: Renewal.Allowance? = nil
        ) {
            self.fingerprint = fingerprint
            self.certificate = certificate
            self.formerUntil = formerUntil
            self.allowance = allowance
        }

        /// Whether the owner renews their own certificate.
        var isByOwner: Bool { allowance != nil }

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("fingerprint", &fingerprint, .fingerprint, shown: "replaced_by")
            visit("certificate", &certificate, .blob)
            visit("former_until", &formerUntil)
            visit("allowance", &allowance)
        }
    }

    package var fingerprint = ""
    /// The change is rejected if the entry has a different version. Nil skips the check.
    package var expectedVersion: LogIndex?
    package var name: String?
    package var summary: String?
    package var isRestricted: Bool?
    package var projects: [String]?
    package var replacement: Replacement?
    package var isRenewable: Bool?

    init() {}

    package init(
        fingerprint: String, expectedVersion: LogIndex? = nil, name: String? = nil, summary: String? = nil,
        isRestricted: Bool? = nil, projects: [String]? = nil, replacement: Replacement? = nil
    ) {
        self.fingerprint = fingerprint
        self.expectedVersion = expectedVersion
        self.name = name
        self.summary = summary
        self.isRestricted = isRestricted
        self.projects = projects
        self.replacement = replacement
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("expected_version", &expectedVersion)
        visit("name", &name, .text, shown: true)
        visit("summary", &summary, .remark)
        visit("is_restricted", &isRestricted, shown: "restricted")
        visit("projects", &projects, .projects, shown: true)
        visit("replacement", &replacement)
        visit("is_renewable", &isRenewable, shown: "renewable")
    }

    /// Whether the entry's owner has lost access or the right to renew.
    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        guard let new = after.certificateEntry(everNamed: fingerprint),
            let old = before.certificateEntry(everNamed: new.firstFingerprint) ?? before.certificates[fingerprint]
        else { return false }
        let losesProjects = new.projectLimit.allowsLess(than: old.projectLimit)
        let losesRenewal = old.isRenewable && !new.isRenewable
        return losesProjects || losesRenewal
    }

    func remnant(in state: TrustState) -> TrustChangeRecord? {
        guard recordsTrace, replacement?.fingerprint != fingerprint else { return nil }
        return state.certificates[fingerprint]?.remnant
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", fingerprint) }

    var recordsTrace: Bool {
        guard let replacement else { return false }
        return !replacement.isByOwner
    }

    /// An update that changes nothing keeps the version, so cached signatures and other clients' ETags stay valid.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let former = try step.certificate(fingerprint, expecting: expectedVersion)
        var record = former
        record.entry.name = name ?? former.name
        record.entry.summary = summary ?? former.summary
        record.entry.isRestricted = isRestricted ?? former.isRestricted
        record.entry.projects = projects ?? former.projects
        record.previousNames = PreviousNames.updated(
            former.previousNames, renaming: former.name, to: record.name, in: step.state)
        if let replacement, replacement.fingerprint != former.fingerprint {
            try replaceCertificate(of: &record, with: replacement, former: former, in: &step)
        }
        if let isRenewable { try record.setRenewable(isRenewable, in: step.state) }
        if record != former { step.put(record) }
        return step.done(record.fingerprint)
    }

    /// Puts the new certificate into `record`, and removes the `former` entry from the state. The caller stores
    /// `record`. Rejects a certificate that is already trusted or is revoked.
    private func replaceCertificate(
        of record: inout TrustedCertificateRecord, with replacement: Replacement, former: TrustedCertificateRecord,
        in step: inout Step
    ) throws(CommandRefusal) {
        // An owner must not discard the fingerprints that are used to revoke the entry.
        let isRenewedByClusterCA = former.isRenewable || former.history != nil
        if replacement.isByOwner, isRenewedByClusterCA {
            throw .invalid(
                "certificate",
                "cannot be replaced by its holder, because the cluster CA renews it; use credence trust renew")
        }
        step.unlinkSupersededCertificates(of: former)
        record.renewsForSeconds = nil
        record.history = nil
        record.isRenewedThroughRole = false

        if let allowance = replacement.allowance {
            // A renewal keeps its trace, and lists its previous certificates instead.
            let renewal = former.renewal ?? Renewal(former: [], allowance: allowance)
            record.renewal = renewal.followed(by: former.fingerprint)
        } else {
            // The caller chose the new key, so the entry gets the caller's trace.
            record.trace = step.trace
            record.roleID = nil
            record.renewal = nil
        }

        try step.checkMayBeTrusted(replacement.fingerprint)
        // Each replacement can leave a revocation behind. A role's certificates must not fill the part of the
        // revocation table that is reserved for administrators.
        if let roleID = record.roleID, replacement.formerUntil != nil {
            try RoleQuota.Table.broadRevocations.checkRoom(of: roleID, in: step.state, at: step.now)
        }
        record.entry.fingerprint = replacement.fingerprint
        record.entry.certificate = replacement.certificate
        record.tokenHash = nil
        step.unblockFormerCertificate(replacement.fingerprint)
        step.remove(TrustedCertificateRecord.self, former.fingerprint)
        try step.blockFormerCertificate(former.fingerprint, until: replacement.formerUntil, roleID: record.roleID)
    }
}
