import HashTreeCollections
package import Raft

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
    /// An empty list restores the CAs of the system.
    package var listServerAuthorities: [[UInt8]]?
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
        visit("crl_overdue", &overdue, shown: true, since: overdue?.featureLevel ?? 1)
        visit("crl_url", &listURL, .listURLOrNone, shown: true)
        visit("crl_refresh_seconds", &listRefreshSeconds, .zeroOr(AuthorityRecord.listRefreshRange), shown: true)
        visit("expected_version", &expectedVersion)
        visit(
            "crl_ca", &listServerAuthorities, .issuerAuthoritiesOrNone, max: StateLimits.issuerAuthoritiesMax)
    }

    /// Whether the CA's clients may have lost access. Any change of the CRL's source or policy counts.
    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        guard let old = before.authorities[fingerprint], let new = after.authorities[fingerprint] else { return false }
        let losesProjects = new.projectLimit.allowsLess(than: old.projectLimit)
        let changesRevocationChecks =
            new.overdue != old.overdue || new.listURL != old.listURL
            || new.listServerAuthorities != old.listServerAuthorities
        return losesProjects || changesRevocationChecks
    }

    func summarize(to writer: inout RecordWriter) {
        if let listServerAuthorities { writer.put("crl_ca_count", Int64(listServerAuthorities.count)) }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("authorities", fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        try step.checkIsSupported(listURL: listURL)
        let former = try step.authority(fingerprint)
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
        if let listServerAuthorities {
            record.authority.listServerAuthorities = listServerAuthorities.isEmpty ? nil : listServerAuthorities
        }
        let hasNewURL: Bool = record.listURL != former.listURL
        if hasNewURL {
            record.fetchFailure = nil
            record.deltaFetchError = nil
        }
        if hasNewURL || record.overdue != former.overdue { record.requiresList = step.requiresList(record.authority) }
        guard record != former else { return step.done(fingerprint) }
        record.version = step.index
        step.put(record)
        return step.done(fingerprint)
    }
}
