import HashTreeCollections
package import Raft

/// Updates an issuer. Nil fields are left unchanged. The name and `iss` cannot be changed, because they identify the
/// issuer's tokens.
package struct ChangeIssuer: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("change_issuer", event: "issuer-updated")
    var facts: ChangeFacts {
        ChangeFacts(access: .edited(narrows: mayNarrow), trust: .recorded(.issuer))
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
    /// For both claims, an empty string removes the setting.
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
        visit(
            "authorities", &authorities, .issuerAuthoritiesOrNone, max: StateLimits.issuerAuthoritiesMax)
        visit("source", &source, shown: true)
        visit("keys_url", &keysURL, .address, shown: true)
        visit("refresh_seconds", &refreshSeconds, .zeroOr(IssuerRecord.refreshRange), shown: true)
        visit("keys", &keys, .issuerKeys)
        visit("discovery_url", &discoveryURL, .addressOrNone, shown: true)
        visit("login_scopes", &loginScopes, .scopes, shown: true)
        visit("skipped_keys", &skippedKeys, absent: [], max: StateLimits.issuerSkippedKeysMax)
        visit("audience_claim", &audienceClaim, .substituteClaimOrNone, shown: true)
        visit("subject_claim", &subjectClaim, .substituteClaimOrNone, shown: true)
        visit("rules", &rules, shown: true, max: StateLimits.issuerRulesMax)
        visit("expected_version", &expectedVersion)
    }

    func checkWhole() throws(CommandRefusal) {
        let names = rules?.map(\.name) ?? []
        let areDistinct = Set(names).count == names.count
        guard areDistinct, !names.contains("") else {
            throw .invalid("rules", "must each have a different name")
        }
    }

    /// Every edit of an issuer counts as one that may remove access.
    private func mayNarrow(from before: TrustState, to after: TrustState) -> Bool {
        before.issuers[name] != nil && after.issuers[name] != nil
    }

    func summarize(to writer: inout RecordWriter) {
        if let authorities { writer.put("ca_count", Int64(authorities.count)) }
        if let keys { writer.putIssuerKeys(keys) }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", name) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let former = try step.issuer(name)
        try checkVersion(former.version)
        var record = edited(former)
        try record.settings.checkWhole()

        // Supplying the same keys again is a change, because it confirms them.
        let suppliesKeys = keys != nil
        guard record != former || suppliesKeys else { return step.done(name) }
        if suppliesKeys { record.fetchedAt = step.now }
        record.version = step.index
        // The new `sourceVersion` rejects the result of a fetch that is in progress.
        record.sourceVersion = step.index
        if record.reducesAccess(comparedWith: former) { record.narrowedVersion = step.index }
        record.fetch = IssuerFetch()
        step.putConfigured(record)
        return step.done(name)
    }

    /// Returns the record with the fields of this change. Its versions and times are unchanged.
    private func edited(_ former: IssuerRecord) -> IssuerRecord {
        var record = former
        record.settings.audiences = audiences ?? former.audiences
        if let clientID { record.settings.clientID = clientID.isEmpty ? nil : clientID }
        if let authorities { record.settings.authorities = authorities.isEmpty ? nil : authorities }
        if let source {
            // A new source also replaces the URL, so a URL does not outlive the source `url`.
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
        return record
    }
}

extension IssuerRecord {
    /// Whether the audiences, rules or substitute claims may give a token less access than under `former`.
    /// Appending a rule does not count.
    package func reducesAccess(comparedWith former: IssuerRecord) -> Bool {
        hasNarrowerSettings(than: former) || !rules.starts(with: former.rules)
    }

    func hasNarrowerSettings(than former: IssuerRecord) -> Bool {
        let dropsAudience = !Set(former.audiences).isSubset(of: audiences)
        let changesAudienceClaim = former.audienceClaim != nil && former.audienceClaim != audienceClaim
        let changesSubjectClaim = former.subjectClaim != nil && former.subjectClaim != subjectClaim
        return dropsAudience || changesAudienceClaim || changesSubjectClaim
    }
}
