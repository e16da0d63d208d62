import HashTreeCollections
package import Raft

/// Updates an issuer. Nil fields are left unchanged. The name and `iss` cannot be changed, because they identify the
/// issuer's tokens.
package struct ChangeIssuer: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("change_issuer", event: "issuer-updated", since: 2)
    var facts: ChangeFacts {
        ChangeFacts(access: .edited { $0.issuers[name] != nil && $1.issuers[name] != nil }, trust: .recorded(.issuer))
    }

    package var name = ""
    package var audiences: [String]?
    /// An empty string disables sign-in with this issuer.
    package var clientID: String?
    /// An empty list restores the system CAs.
    package var authorities: [[UInt8]]?
    package var source: IssuerKeySource?
    package var keysURL: String?
    /// 0 restores the default.
    package var refreshSeconds: Int64?
    /// Replaces the keys. Needed if the source is `file`.
    package var keys: [IssuerKey]?
    /// An empty string restores the standard location.
    package var discoveryURL: String?
    /// An empty list restores the default scopes.
    package var loginScopes: [String]?
    /// Replaces the stored list together with `keys`.
    package var skippedKeys: [SkippedIssuerKey] = []
    /// An empty string removes the setting.
    package var audienceClaim: String?
    package var subjectClaim: String?
    /// Replaces all rules atomically.
    package var rules: [IssuerRule]?
    package var expectedVersion: LogIndex?

    init() {}

    package init(
        name: String, audiences: [String]? = nil, clientID: String? = nil, authorities: [[UInt8]]? = nil,
        source: IssuerKeySource? = nil,
        keysURL: String? = nil, refreshSeconds: Int64? = nil, keys: [IssuerKey]? = nil
    ) {
        self.name = name
        self.audiences = audiences
        self.clientID = clientID
        self.authorities = authorities
        self.source = source
        self.keysURL = keysURL
        self.refreshSeconds = refreshSeconds
        self.keys = keys
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("name", &name, .issuerName, shown: "issuer")
        visit("audiences", &audiences, .audiences, shown: true)
        visit("client_id", &clientID, .remark, shown: true)
        let level = IssuerFeatures.level(ofAuthorities: authorities)
        visit(
            "authorities", &authorities, .issuerAuthoritiesOrNone, max: StateLimits.issuerAuthoritiesMax, since: level)
        visit("source", &source, shown: true)
        visit("keys_url", &keysURL, .address, shown: true)
        visit("refresh_seconds", &refreshSeconds, .zeroOr(IssuerRecord.refreshRange), shown: true)
        visit("keys", &keys, .issuerKeys)
        visit("discovery_url", &discoveryURL, .addressOrNone, shown: true, since: 3)
        visit("login_scopes", &loginScopes, .scopes, shown: true, since: 3)
        visit("skipped_keys", &skippedKeys, absent: [], max: StateLimits.issuerSkippedKeysMax, since: 3)
        visit("audience_claim", &audienceClaim, .substituteClaimOrNone, shown: true, since: 3)
        visit("subject_claim", &subjectClaim, .substituteClaimOrNone, shown: true, since: 3)
        visit("rules", &rules, shown: true, max: StateLimits.issuerRulesMax, since: 3)
        visit("expected_version", &expectedVersion, since: Self.conditionLevel)
    }

    func checkWhole() throws(CommandRefusal) {
        let names = rules?.map(\.name) ?? []
        guard Set(names).count == names.count, !names.contains("") else {
            throw .invalid("rules", "must each have a different name")
        }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", name) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let former = try step.issuer(name)
        try checkVersion(former.version)
        var record = former
        record.settings.audiences = audiences ?? former.audiences
        if let clientID { record.settings.clientID = clientID.isEmpty ? nil : clientID }
        if let authorities { record.settings.authorities = authorities.isEmpty ? nil : authorities }
        if let source {
            record.settings.source = source
            record.settings.keysURL = keysURL
        } else if let keysURL {
            record.settings.keysURL = keysURL
        }
        if let refreshSeconds { record.settings.refreshSeconds = refreshSeconds == 0 ? nil : refreshSeconds }
        if let keys {
            record.keys = keys
            record.settings.skippedKeys = skippedKeys
        }
        if let audienceClaim { record.settings.audienceClaim = audienceClaim.isEmpty ? nil : audienceClaim }
        if let subjectClaim { record.settings.subjectClaim = subjectClaim.isEmpty ? nil : subjectClaim }
        if let discoveryURL { record.settings.discoveryURL = discoveryURL.isEmpty ? nil : discoveryURL }
        if let loginScopes { record.settings.loginScopes = loginScopes.isEmpty ? nil : loginScopes }
        if let rules { record.rules = rules }
        try record.settings.checkWhole()
        guard record != former || keys != nil else { return step.done(name) }
        if keys != nil { record.fetchedAt = step.now }
        record.version = step.index
        record.sourceVersion = step.index
        if !Set(former.audiences).isSubset(of: record.audiences) { record.narrowedVersion = step.index }
        if !record.rules.starts(with: former.rules) { record.narrowedVersion = step.index }
        let substitutes = [(former.audienceClaim, record.audienceClaim), (former.subjectClaim, record.subjectClaim)]
        if substitutes.contains(where: { old, new in old != nil && old != new }) { record.narrowedVersion = step.index }
        record.fetch = IssuerFetch()
        step.put(record)
        return step.done(name)
    }
}
