import HashTreeCollections
package import Raft

/// How to treat certificates whose issuer's CRL is missing or past its `nextUpdate` time.
package enum OverduePolicy: String, Sendable, Hashable, CaseIterable, FieldValue {
    /// Reject them until a newer CRL is stored.
    case refuse
    /// Check them against the last stored CRL.
    case warn
}

/// Adds a trusted client CA. A client certificate issued by it is trusted without its own trust store entry. The
/// proposer has already parsed the CA certificate and validated its key and extensions.
package struct NewAuthority: AppliedChange {
    static let kind = ChangeKind("add_authority", event: "authority-created")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .recorded(.authority)) }
    var recordsTrace: Bool { true }

    /// The SHA-256 of the DER, as 64 lowercase hexadecimal digits. It is the CA's only identifier.
    package var fingerprint = ""
    /// DER.
    package var certificate: [UInt8] = []
    /// The type, restriction and projects apply to the clients that this CA accepts.
    package var type = TrustedCertificateType.client
    package var isRestricted = false
    package var projects: [String] = []
    /// Display name.
    package var name = ""
    package var summary = ""
    package var overdue = OverduePolicy.refuse
    /// The URL from which the leader fetches the CRL (`RevocationListURL`). Nil if the CRL is imported manually.
    package var listURL: String?
    /// The interval between CRL fetches. Nil means the default.
    package var listRefreshSeconds: Int64?

    init() {}

    package init(
        fingerprint: String, certificate: [UInt8], type: TrustedCertificateType = .client, isRestricted: Bool = false,
        projects: [String] = [], name: String, summary: String = "", overdue: OverduePolicy = .refuse,
        listURL: String? = nil, listRefreshSeconds: Int64? = nil
    ) {
        self.fingerprint = fingerprint
        self.certificate = certificate
        self.type = type
        self.isRestricted = isRestricted
        self.projects = projects
        self.name = name
        self.summary = summary
        self.overdue = overdue
        self.listURL = listURL
        self.listRefreshSeconds = listRefreshSeconds
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("certificate", &certificate, .blob)
        visit("type", &type, shown: true)
        visit("is_restricted", &isRestricted, shown: "restricted")
        visit("projects", &projects, .projects, shown: true)
        visit("name", &name, .text, shown: true)
        visit("summary", &summary, .remark)
        visit("crl_overdue", &overdue, shown: true)
        visit("crl_url", &listURL, .listURL, shown: true)
        visit("crl_refresh_seconds", &listRefreshSeconds, .range(AuthorityRecord.listRefreshRange), shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("authorities", fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.authorities[fingerprint] == nil else {
            throw CommandRefusal(.authorityExists, "this authority is trusted already")
        }
        // The cluster CA signs the certificates of current and removed members, which must not become clients. Each
        // client certificate that it issues has its own entry.
        guard step.state.cluster?.caCertificate != certificate,
            step.state.cluster?.formerAuthority?.certificate != certificate
        else {
            throw .invalid(
                "certificate",
                "must not be the cluster's own CA: its members would be clients too; use `credence trust issue`")
        }
        try step.checkRoom(step.state.authorities.count, below: StateLimits.authoritiesMax, "authorities")
        step.put(
            AuthorityRecord(
                authority: self, createdAt: step.now, createdBy: step.author, trace: step.trace, version: step.index))
        return step.done(fingerprint)
    }
}

/// A trusted client CA. Its validity period, constraints and key are in `certificate` and are checked on each use.
package struct AuthorityRecord: Sendable, Equatable {
    var authority = NewAuthority()
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    /// The index of the log entry that last stored the record.
    package var version = LogIndex.zero

    package var fingerprint: String { authority.fingerprint }
    package var certificate: [UInt8] { authority.certificate }
    package var type: TrustedCertificateType { authority.type }
    package var isRestricted: Bool { authority.isRestricted }
    package var projects: [String] { authority.projects }
    package var name: String { authority.name }
    package var summary: String { authority.summary }
    package var overdue: OverduePolicy { authority.overdue }
    package var listURL: String? { authority.listURL }
    package var listRefreshSeconds: Int64? { authority.listRefreshSeconds }

    package static let listRefreshSecondsDefault: Int64 = 3_600
    /// Ten seconds to a week.
    package static let listRefreshRange: ClosedRange<Int64> = 10...604_800
}

extension AuthorityRecord: TableRow {
    static let collection = StateCollection("authorities")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, AuthorityRecord>>? { \.authorities }
    var key: String { fingerprint }

    mutating func fields(_ visit: inout some FieldVisitor) {
        authority.fields(&visit)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("version", &version)
    }
}

/// Updates a trusted CA. Nil fields are left unchanged. The certificate and the type cannot be changed.
package struct ChangeAuthority: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("change_authority", event: "authority-updated")
    var facts: ChangeFacts { ChangeFacts(access: .edited(narrows: narrows), trust: .recorded(.authority)) }

    package var fingerprint = ""
    package var name: String?
    package var summary: String?
    package var isRestricted: Bool?
    package var projects: [String]?
    package var overdue: OverduePolicy?
    /// An empty string stops CRL fetching.
    package var listURL: String?
    /// 0 restores the default.
    package var listRefreshSeconds: Int64?
    package var expectedVersion: LogIndex?

    init() {}

    package init(
        fingerprint: String, name: String? = nil, summary: String? = nil, isRestricted: Bool? = nil,
        projects: [String]? = nil,
        overdue: OverduePolicy? = nil, listURL: String? = nil, listRefreshSeconds: Int64? = nil
    ) {
        self.fingerprint = fingerprint
        self.name = name
        self.summary = summary
        self.isRestricted = isRestricted
        self.projects = projects
        self.overdue = overdue
        self.listURL = listURL
        self.listRefreshSeconds = listRefreshSeconds
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("name", &name, .text, shown: true)
        visit("summary", &summary, .remark)
        visit("is_restricted", &isRestricted, shown: "restricted")
        visit("projects", &projects, .projects, shown: true)
        visit("crl_overdue", &overdue, shown: true)
        visit("crl_url", &listURL, .listURLOrNone, shown: true)
        visit("crl_refresh_seconds", &listRefreshSeconds, .zeroOr(AuthorityRecord.listRefreshRange), shown: true)
        visit("expected_version", &expectedVersion, since: Self.conditionLevel)
    }

    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        guard let old = before.authorities[fingerprint], let new = after.authorities[fingerprint] else { return false }
        return new.isRestricted && (!old.isRestricted || new.projects.lacksAny(of: old.projects))
            || new.overdue != old.overdue || new.listURL != old.listURL
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("authorities", fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard let former = step.state.authorities[fingerprint] else { throw RemoveAuthority.noSuchAuthority }
        try checkVersion(former.version)
        var record = former
        record.authority.name = name ?? former.name
        record.authority.summary = summary ?? former.summary
        record.authority.isRestricted = isRestricted ?? former.isRestricted
        record.authority.projects = projects ?? former.projects
        record.authority.overdue = overdue ?? former.overdue
        if let listURL { record.authority.listURL = listURL.isEmpty ? nil : listURL }
        if let listRefreshSeconds {
            record.authority.listRefreshSeconds = listRefreshSeconds == 0 ? nil : listRefreshSeconds
        }
        guard record != former else { return step.done(fingerprint) }
        record.version = step.index
        step.put(record)
        return step.done(fingerprint)
    }
}

package struct RemoveAuthority: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("remove_authority", event: "authority-deleted")
    var facts: ChangeFacts { .removal }

    package var fingerprint = ""
    /// The issuer name of the CA, set if the CA is revoked. No other CA accepts its clients after the removal.
    package var name: String?
    package var expectedVersion: LogIndex?

    init() {}

    package init(fingerprint: String, name: String? = nil) {
        self.fingerprint = fingerprint
        self.name = name
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("name", &name, .key, since: 2)
        visit("expected_version", &expectedVersion, since: Self.conditionLevel)
    }

    func repetition(in state: TrustState) -> Repetition {
        Repetition(changes: [RemoveAuthority(fingerprint: fingerprint, name: name)])
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("authorities", fingerprint) }

    /// Also deletes the CA's CRLs.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard let record = step.state.authorities[fingerprint] else { throw Self.noSuchAuthority }
        try checkVersion(record.version)
        step.forgetLists { $0.authority == fingerprint }
        step.remove(AuthorityRecord.self, fingerprint)
        if let name { try step.putRevocation(of: .formerAuthority(name: name)) }
        return step.done(fingerprint)
    }

    static let noSuchAuthority = CommandRefusal(.authorityUnknown, "Authority not found")
}
