import HashTreeCollections
package import Raft

/// The purpose of a trusted certificate. Member certificates are stored in member records, not in the trust store.
package enum TrustedCertificateType: String, Sendable, Hashable, CaseIterable, FieldValue {
    /// Authenticates its owner, over mTLS and through tokens signed with its key.
    case client
    /// Can only read metrics, and only over mTLS.
    case metrics
}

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

    /// - Parameter inviter: The creator of the enrollment token that adds the certificate.
    /// - Parameter trace: The trace of that enrollment token.
    func trust(
        in step: inout Step, tokenHash: [UInt8]? = nil, invitedBy inviter: String? = nil, trace: IssuanceTrace? = nil,
        roleID: String? = nil
    ) throws(CommandRefusal) -> CommandResult {
        try step.checkMayBeTrusted(fingerprint)
        try step.checkRoom(step.state.certificates.count, below: StateLimits.certificatesMax, "trusted certificates")
        step.trustAgain(fingerprint)
        var record = TrustedCertificateRecord(
            entry: self, tokenHash: tokenHash, createdAt: step.now, createdBy: inviter ?? step.author)
        record.trace = trace ?? step.trace
        record.roleID = roleID ?? step.roleID
        step.put(record)
        return step.done(fingerprint)
    }
}

/// A trust store entry. The certificate is trusted regardless of who issued it.
///
/// Its validity period is in `certificate` and is checked on each use.
package struct TrustedCertificateRecord: Sendable, Equatable {
    var entry = NewCertificate()
    /// The secret hash of the enrollment token that added the certificate. Nil if an administrator added it. It lets a
    /// client that missed the response redeem the same token with the same certificate again.
    package var tokenHash: [UInt8]?
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    package var previousNames: [String] = []
    /// The index of the log entry that last changed the record. It does not change unless the record does.
    package var version = LogIndex.zero
    /// Nil unless the owner has replaced the certificate that was originally trusted.
    package var renewal: Renewal?
    /// Updating this does not change `version`.
    package var lastUsedOn: UTCDay?
    /// The lifetime of each certificate that the owner may get from the cluster CA. Nil if the owner may get none.
    package var renewsForSeconds: Int64?
    /// True if the role in `roleID` made the certificate renewable. It then renews only while that role allows it.
    package var isRenewedThroughRole: Bool = false
    /// Nil until the cluster CA has renewed the certificate.
    package var history: RenewalHistory?
    /// The entry's current fingerprint, if this record represents its previous certificate. Not stored.
    package internal(set) var successor: String?
    /// The role through which it was issued or enrolled. The entry outlives that role.
    package var roleID: String?

    package var fingerprint: String { entry.fingerprint }
    package var certificate: [UInt8] { entry.certificate }
    package var type: TrustedCertificateType { entry.type }
    package var name: String { entry.name }
    package var summary: String { entry.summary }
    package var isRestricted: Bool { entry.isRestricted }
    package var projects: [String] { entry.projects }

    /// A synthetic entry for a certificate that a trusted CA accepts and that has no entry of its own.
    package init(admitted entry: NewCertificate, by authority: AuthorityRecord) {
        self.entry = entry
        createdAt = authority.createdAt
        createdBy = authority.fingerprint
        version = authority.version
    }
}

extension TrustedCertificateRecord: TableRow {
    static let collection = StateCollection.certificates
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, TrustedCertificateRecord>>? { \.certificates }
    var key: String { fingerprint }
    mutating func willBeStored(by index: LogIndex) { version = index }

    init() {}

    init(entry: NewCertificate, tokenHash: [UInt8]?, createdAt: Int64, createdBy: String) {
        self.entry = entry
        self.tokenHash = tokenHash
        self.createdAt = createdAt
        self.createdBy = createdBy
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        entry.fields(&visit)
        visit("token_hash", &tokenHash)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("previous_names", &previousNames, absent: [], max: PreviousNames.countMax)
        visit("version", &version)
        visit("renewal", &renewal)
        visit("last_used_on", &lastUsedOn)
        visit("renews_for_seconds", &renewsForSeconds)
        visit("history", &history)
        visit("role_id", &roleID)
        visit("is_renewed_through_role", &isRenewedThroughRole, absent: false)
    }
}

/// Updates a trust store entry. Nil fields are left unchanged. The type cannot be changed.
package struct ChangeCertificate: AppliedChange {
    static let kind = ChangeKind("change_certificate", event: "certificate-updated")
    var facts: ChangeFacts {
        ChangeFacts(access: replacement == nil ? .edited(narrows: narrows) : .removed, trust: .recorded(.certificate))
    }

    /// The new certificate of the entry. The previous certificate stops being trusted at the same moment.
    package struct Replacement: Sendable, Equatable, Record {
        package var fingerprint = ""
        /// DER.
        package var certificate: [UInt8] = []
        /// The time until which a trusted CA could accept the previous certificate. Nil if no CA could.
        package var formerUntil: Int64?
        /// Set if the owner renews their own certificate. An allowance from an earlier renewal takes precedence.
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

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("fingerprint", &fingerprint, .fingerprint, shown: "replaced_by")
            visit("certificate", &certificate, .blob)
            visit("former_until", &formerUntil, since: 2)
            visit("allowance", &allowance, since: 2)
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
        visit("is_renewable", &isRenewable, shown: "renewable", since: 3)
    }

    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        guard let new = after.certificateEntry(everNamed: fingerprint),
            let old = before.certificateEntry(everNamed: new.firstFingerprint) ?? before.certificates[fingerprint]
        else { return false }
        return new.isRestricted && (!old.isRestricted || new.projects.lacksAny(of: old.projects))
            || old.isRenewable && !new.isRenewable
    }

    func repetition(in state: TrustState) -> Repetition {
        var edit: ChangeCertificate = self
        edit.replacement = nil
        return Repetition(lost: edit)
    }

    func remnant(in state: TrustState) -> TrustChangeRecord? {
        recordsTrace && replacement?.fingerprint != fingerprint ? state.certificates[fingerprint]?.remnant : nil
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", fingerprint) }

    var recordsTrace: Bool { replacement != nil && replacement?.allowance == nil }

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
            // Otherwise an owner could discard the fingerprints that are used to revoke the entry.
            guard replacement.allowance == nil || (!former.isRenewable && former.history == nil) else {
                throw .invalid(
                    "certificate",
                    "cannot be replaced by its holder, because the cluster CA renews it; use credence trust renew")
            }
            step.unlinkSupersededCertificates(of: former)
            record.renewsForSeconds = nil
            record.history = nil
            record.isRenewedThroughRole = false
            // The caller chose the new key. A renewal keeps its trace, and lists its previous certificates instead.
            if replacement.allowance == nil {
                record.trace = step.trace
                record.roleID = nil
            }
            try step.checkMayBeTrusted(replacement.fingerprint)
            // Each replacement can leave a revocation behind, so a role's certificates must not use the reserve.
            if let roleID = record.roleID, replacement.formerUntil != nil {
                try RoleQuota.Table.broadRevocations.checkRoom(of: roleID, in: step.state, at: step.now)
            }
            record.entry.fingerprint = replacement.fingerprint
            record.entry.certificate = replacement.certificate
            record.tokenHash = nil
            record.renewal = replacement.allowance.map {
                (former.renewal ?? Renewal(former: [], allowance: $0)).followed(by: former.fingerprint)
            }
            step.trustAgain(replacement.fingerprint)
            step.remove(TrustedCertificateRecord.self, former.fingerprint)
            try step.leave(former.fingerprint, until: replacement.formerUntil, roleID: record.roleID)
        }
        if let isRenewable { try record.setRenewable(isRenewable, in: step.state) }
        if record != former { step.put(record) }
        return step.done(record.fingerprint)
    }
}

package struct RemoveCertificate: AppliedChange {
    static let kind = ChangeKind("remove_certificate", event: "certificate-deleted")
    var facts: ChangeFacts { .removal }

    package var fingerprint = ""
    /// The removal is rejected if the entry has a different version. Nil skips the check.
    package var expectedVersion: LogIndex?
    /// The certificate's expiry, if a trusted CA could accept it until then. Nil if no CA could.
    package var until: Int64?

    init() {}

    package init(fingerprint: String, expectedVersion: LogIndex?, until: Int64? = nil) {
        self.fingerprint = fingerprint
        self.expectedVersion = expectedVersion
        self.until = until
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("expected_version", &expectedVersion)
        visit("until", &until, since: 2)
    }

    func repetition(in state: TrustState) -> Repetition { .implied }

    func remnant(in state: TrustState) -> TrustChangeRecord? { state.certificates[fingerprint]?.remnant }

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let record = try step.certificate(fingerprint, expecting: expectedVersion)
        step.unlinkSupersededCertificates(of: record)
        step.remove(TrustedCertificateRecord.self, fingerprint)
        try step.leave(fingerprint, until: until)
        return step.done(fingerprint)
    }
}

extension Step {
    fileprivate func certificate(_ fingerprint: String, expecting version: LogIndex?) throws(CommandRefusal)
        -> TrustedCertificateRecord
    {
        guard let record = state.certificates[fingerprint] else {
            throw CommandRefusal(.certificateUnknown, "Certificate not found")
        }
        guard version == nil || version == record.version else {
            throw CommandRefusal(
                .certificateChanged, "ETag doesn't match: \(record.version.rawValue) vs \(version?.rawValue ?? 0)")
        }
        return record
    }

    /// Rejects duplicate and revoked certificates. An entry for a revoked certificate would be misleading, and would
    /// waste an enrollment token.
    func checkMayBeTrusted(_ fingerprint: String) throws(CommandRefusal) {
        guard state.certificateEntry(everNamed: fingerprint) == nil else {
            throw CommandRefusal(.certificateExists, "Certificate already in trust store")
        }
        guard let revocation = state.broadRevocations[RevocationTarget.name(ofCertificate: fingerprint)] else { return }
        throw CommandRefusal(
            .certificateRevoked,
            "the certificate is revoked; withdraw revocation \(revocation.id) first, if it was a mistake")
    }

    fileprivate mutating func trustAgain(_ fingerprint: String) {
        let name = RevocationTarget.name(ofFormerCertificate: fingerprint)
        if state.broadRevocations[name] != nil { remove(BroadRevocationRecord.self, name) }
    }

    /// Prevents trusted CAs from accepting a certificate whose entry is gone. The entry overrode the CAs, so removing
    /// it must not give the certificate the access that a CA grants.
    fileprivate mutating func leave(_ fingerprint: String, until: Int64?, roleID: String? = nil) throws(CommandRefusal)
    {
        let now = now
        guard let until, until >= now else { return }
        if state.broadRevocations.count >= StateLimits.broadRevocationsMax {
            removeAll(in: BroadRevocationRecord.formerCertificatesByEnd, below: now)
        }
        try putRevocation(of: .formerCertificate(fingerprint: fingerprint, until: until), roleID: roleID)
    }
}
