import HashTreeCollections
package import Raft

/// What a trusted certificate is for. The certificates of members are not in the store: members are.
package enum TrustedCertificateType: String, Sendable, Hashable, CaseIterable, FieldValue {
    /// Speaks for its holder, over TLS and by tokens signed with its key.
    case client
    /// Reads the metrics, over TLS only.
    case metrics
}

/// A certificate to trust. Whoever proposes it has parsed it, and judged its key and its times.
package struct NewCertificate: AppliedChange {
    static let kind = ChangeKind("add_certificate", event: "certificate-created")
    var recordsTrace: Bool { true }

    /// Lower hexadecimal SHA-256 of the DER, 64 digits: its only name.
    package var fingerprint = ""
    /// DER.
    package var certificate: [UInt8] = []
    package var type = TrustedCertificateType.client
    /// For people; two entries may share a name.
    package var name = ""
    package var summary = ""
    /// True for a holder who administers nothing and uses the named projects only.
    package var isRestricted = false
    /// Of a restricted one; none means no project.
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

    /// - Parameter inviter: who made the add token that brings it.
    /// - Parameter trace: the trace of that add token.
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

/// A certificate whose holder the cluster believes, whoever issued it.
///
/// Its validity period is inside `certificate`, and judged each time by those who use it.
package struct TrustedCertificateRecord: Sendable, Equatable {
    var entry = NewCertificate()
    /// The add token that brought it; nil when an administrator added it. Who redeems the same token with the same
    /// certificate again has missed the answer, and gets it.
    package var tokenHash: [UInt8]?
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    package var previousNames: [String] = []
    /// The entry that stored the record as it is. Changes with every change of it, and with nothing else.
    package var version = LogIndex.zero
    /// Nil for a certificate that somebody entitled put here.
    package var renewal: Renewal?
    /// A new day does not change `version`.
    package var lastUsedOn: UTCDay?
    /// The lifetime of each certificate that the holder may get from the cluster CA. Nil if it may get none.
    package var renewsForSeconds: Int64?
    /// Nil until the cluster CA has renewed the certificate.
    package var history: RenewalHistory?
    /// The entry's current fingerprint, if this record stands for its previous certificate. Not stored.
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

    /// What stands for an entry where an authority admits a certificate that has none.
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
    }
}

/// New values of some members of a trusted certificate's entry; the others stay as they are. Its type never changes.
package struct ChangeCertificate: AppliedChange {
    static let kind = ChangeKind("change_certificate", event: "certificate-updated")

    /// The certificate that takes the entry over. The former one is trusted no more, from the same moment.
    package struct Replacement: Sendable, Equatable, Record {
        package var fingerprint = ""
        /// DER.
        package var certificate: [UInt8] = []
        /// Until when an authority could admit the former certificate; nil when nobody but its holder issued it.
        package var formerUntil: Int64?
        /// Given when the holder of the former certificate renews it himself; what holds if it was renewed before stays.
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
    /// The version that the change was decided by; another one by then refuses it. Nil changes whatever is there.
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

    func subject(_ result: CommandResult?) -> Subject { Subject("certificates", fingerprint) }

    var recordsTrace: Bool { replacement != nil && replacement?.allowance == nil }

    /// A change to what is there already changes nothing, the version included: no cached signature and no ETag of
    /// somebody else goes stale over it.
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
            // Otherwise a holder could shed the fingerprints by which the entry can be revoked.
            guard replacement.allowance == nil || (!former.isRenewable && former.history == nil) else {
                throw .invalid(
                    "certificate",
                    "cannot be replaced by its holder, because the cluster CA renews it; use credence trust renew")
            }
            step.unlinkSupersededCertificates(of: former)
            (record.renewsForSeconds, record.history) = (nil, nil)
            // The caller chose the new key. A renewal keeps its trace, and lists its previous certificates instead.
            if replacement.allowance == nil { (record.trace, record.roleID) = (step.trace, nil) }
            try step.checkMayBeTrusted(replacement.fingerprint)
            // Each replacement can leave a revocation behind, so a role's certificates must not use the reserve.
            if record.roleID != nil, replacement.formerUntil != nil {
                try RoleQuota.Table.broadRevocations.checkRoom(in: step.state, at: step.now)
            }
            record.entry.fingerprint = replacement.fingerprint
            record.entry.certificate = replacement.certificate
            record.tokenHash = nil
            record.renewal = replacement.allowance.map {
                (former.renewal ?? Renewal(former: [], allowance: $0)).followed(by: former.fingerprint)
            }
            step.trustAgain(replacement.fingerprint)
            step.remove(TrustedCertificateRecord.self, former.fingerprint)
            try step.leave(former.fingerprint, until: replacement.formerUntil)
        }
        if let isRenewable { try record.setRenewable(isRenewable, in: step.state) }
        if record != former { step.put(record) }
        return step.done(record.fingerprint)
    }
}

package struct RemoveCertificate: AppliedChange {
    static let kind = ChangeKind("remove_certificate", event: "certificate-deleted")

    package var fingerprint = ""
    /// Another version than this by then refuses it; nil removes whatever is there.
    package var expectedVersion: LogIndex?
    /// When the certificate ends, if an authority could admit it until then; nil when nobody but its holder issued it.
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

    /// An entry of a revoked certificate would only look like trust, and an add token would be spent on it.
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

    /// An entry says what its certificate may do, whatever an authority says. So it must not be the authority that says it
    /// once the entry is gone.
    fileprivate mutating func leave(_ fingerprint: String, until: Int64?) throws(CommandRefusal) {
        let now = now
        guard let until, until >= now else { return }
        if state.broadRevocations.count >= StateLimits.broadRevocationsMax {
            removeAll(in: BroadRevocationRecord.formerCertificatesByEnd, below: now)
        }
        try putRevocation(of: .formerCertificate(fingerprint: fingerprint, until: until))
    }
}
