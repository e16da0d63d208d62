import HashTreeCollections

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
    /// The CAs that verify an HTTPS server of the CRL, in DER format. Nil means those of the system.
    package var listServerAuthorities: [[UInt8]]?
    /// True if a CA with the same name and another key had a CRL when this one was added. It then needs one too.
    package var succeedsCheckedKey: Bool = false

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
        visit("crl_overdue", &overdue, shown: true, since: overdue.featureLevel)
        visit("crl_url", &listURL, .listURL, shown: true)
        visit("crl_refresh_seconds", &listRefreshSeconds, .range(AuthorityRecord.listRefreshRange), shown: true)
        visit(
            "crl_ca", &listServerAuthorities, .issuerAuthorities, max: StateLimits.issuerAuthoritiesMax)
        visit("succeeds_checked_key", &succeedsCheckedKey, absent: false, since: Feature.lastingRevocations.level)
    }

    func summarize(to writer: inout RecordWriter) {
        if let listServerAuthorities { writer.put("crl_ca_count", Int64(listServerAuthorities.count)) }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("authorities", fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        try step.checkIsSupported(listURL: listURL)
        guard step.state.authorities[fingerprint] == nil else {
            throw CommandRefusal(.authorityExists, "this authority is trusted already")
        }
        // The cluster CA signs the certificates of current and removed members, which must not become clients. Each
        // client certificate that it issues has its own entry.
        let cluster = step.state.cluster
        let isClusterCA = cluster?.caCertificate == certificate || cluster?.formerAuthority?.certificate == certificate
        guard !isClusterCA else {
            throw .invalid(
                "certificate",
                "must not be the cluster's own CA: its members would be clients too; use `credence trust issue`")
        }
        try step.checkRoom(step.state.authorities.count, below: StateLimits.authoritiesMax, "authorities")
        step.put(
            AuthorityRecord(
                authority: self, createdAt: step.now, createdBy: step.author, trace: step.trace, version: step.index,
                requiresList: step.requiresList(self)))
        step.activateStagedLists(ofAuthority: fingerprint)
        return step.done(fingerprint)
    }
}
