import HashTreeCollections
package import Raft

/// Where the keys of an issuer come from.
package enum IssuerKeySource: String, Sendable, Hashable, CaseIterable, FieldValue {
    /// Fetched from the URL in the issuer's discovery document, located under its `iss` (OpenID Connect Discovery
    /// 1.0 §4).
    case discovery
    /// Fetched from a configured URL.
    case url
    /// Supplied manually, for an issuer that no member can reach.
    case file
}

/// Adds an external issuer whose tokens the cluster accepts, with its signing keys or their source.
package struct NewIssuer: AppliedChange {
    static let kind = ChangeKind("add_issuer", event: "issuer-created", since: 2)
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .recorded(.issuer)) }
    var recordsTrace: Bool { true }

    /// The prefix of the subjects of its tokens: `NAME:SUB`.
    package var name = ""
    /// The exact `iss`.
    package var issuer = ""
    /// A token's `aud` must contain one of these.
    package var audiences: [String] = []
    /// The OAuth client ID for user sign-in. Nil if the issuer is not used for sign-in.
    package var clientID: String?
    /// The CAs, in DER, that verify the issuer's server certificate. Nil means the system CAs.
    package var authorities: [[UInt8]]?
    package var source = IssuerKeySource.discovery
    /// Set only if `source` is `url`.
    package var keysURL: String?
    /// The interval between key fetches. Nil means the default.
    package var refreshSeconds: Int64?
    /// The keys that are known when the issuer is added.
    package var keys: [IssuerKey] = []
    /// The URL of the discovery document. Nil means the standard location below `issuer`.
    package var discoveryURL: String?
    /// The scopes that a sign-in requests. Nil means the default scopes.
    package var loginScopes: [String]?
    package var skippedKeys: [SkippedIssuerKey] = []
    /// The claims that replace a missing `aud` and a missing `sub`.
    package var audienceClaim: String?
    package var subjectClaim: String?

    init() {}

    package init(
        name: String, issuer: String, audiences: [String], clientID: String? = nil, authorities: [[UInt8]]? = nil,
        source: IssuerKeySource = .discovery,
        keysURL: String? = nil, refreshSeconds: Int64? = nil, keys: [IssuerKey] = []
    ) {
        self.name = name
        self.issuer = issuer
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
        visit("issuer", &issuer, .issuer, shown: "url")
        visit("audiences", &audiences, .audiences, shown: true)
        visit("client_id", &clientID, .text, shown: true)
        let level = IssuerFeatures.level(ofAuthorities: authorities)
        visit("authorities", &authorities, .issuerAuthorities, max: StateLimits.issuerAuthoritiesMax, since: level)
        visit("source", &source, shown: true)
        visit("keys_url", &keysURL, .address, shown: true)
        visit("refresh_seconds", &refreshSeconds, .range(IssuerRecord.refreshRange), shown: true)
        visit("keys", &keys, .issuerKeysOrNone)
        visit("discovery_url", &discoveryURL, .address, shown: true, since: 3)
        visit("login_scopes", &loginScopes, .scopes, shown: true, since: 3)
        visit("skipped_keys", &skippedKeys, absent: [], max: StateLimits.issuerSkippedKeysMax, since: 3)
        visit("audience_claim", &audienceClaim, .substituteClaim, shown: true, since: 3)
        visit("subject_claim", &subjectClaim, .substituteClaim, shown: true, since: 3)
    }

    func checkWhole() throws(CommandRefusal) {
        guard (source == .url) == (keysURL != nil) else {
            throw .invalid("keys_url", "must be there where the source is \"url\", and only there")
        }
        guard source != .file || !keys.isEmpty else {
            throw .invalid("keys", "must be given where the source is \"file\"")
        }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", name) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.issuers[name] == nil else {
            throw CommandRefusal(.issuerExists, "there is an issuer \"\(name)\" already")
        }
        if let other = step.state.issuer(of: issuer) {
            throw CommandRefusal(.issuerExists, "tokens of \(issuer) are those of the issuer \"\(other.name)\" already")
        }
        let cluster = try step.cluster()
        guard ![cluster.issuer, cluster.foundingIssuer].contains(issuer),
            !cluster.formerIssuers.contains(where: { $0.issuer == issuer })
        else {
            throw .invalid("issuer", "must not be the cluster itself")
        }
        try step.checkRoom(step.state.issuers.count, below: StateLimits.issuersMax, "issuers")
        step.put(
            IssuerRecord(
                settings: self, fetchedAt: keys.isEmpty ? nil : step.now, createdAt: step.now, createdBy: step.author,
                trace: step.trace, sourceVersion: step.index,
                version: step.index, narrowedVersion: step.index))
        return step.done(name)
    }
}

package struct IssuerRecord: Sendable, Equatable {
    var settings = NewIssuer()
    var ruleIndex = IssuerRuleIndex([])
    /// A token that matches no rule gets no access.
    package var rules: [IssuerRule] {
        get { ruleIndex.rules }
        set { ruleIndex = IssuerRuleIndex(newValue) }
    }
    /// When the keys were last confirmed, accurate to `fetchedAtSeconds`. Nil until keys are first stored.
    package var fetchedAt: Int64?
    package var fetch = IssuerFetch()
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    /// The index of the log entry that last set the issuer's configuration, including its key source.
    package var sourceVersion = LogIndex.zero
    /// The index of the log entry that last changed the issuer's keys, rules or configuration.
    package var version = LogIndex.zero
    /// The index of the log entry that created the issuer or last reduced the access of its tokens. Tokens that were
    /// derived from its tokens before that entry are rejected.
    package var narrowedVersion = LogIndex.zero

    package var name: String { settings.name }
    package var issuer: String { settings.issuer }
    package var audiences: [String] { settings.audiences }
    package var clientID: String? { settings.clientID }
    package var authorities: [[UInt8]]? { settings.authorities }
    package var source: IssuerKeySource { settings.source }
    package var keysURL: String? { settings.keysURL }
    package var discoveryURL: String? { settings.discoveryURL }
    package var loginScopes: [String]? { settings.loginScopes }
    package var skippedKeys: [SkippedIssuerKey] { settings.skippedKeys }
    package var audienceClaim: String? { settings.audienceClaim }
    package var subjectClaim: String? { settings.subjectClaim }
    package var refreshSeconds: Int64 { settings.refreshSeconds ?? Self.refreshSecondsDefault }
    package internal(set) var keys: [IssuerKey] {
        get { settings.keys }
        set { settings.keys = newValue }
    }

    package static let refreshSecondsDefault: Int64 = 300
    /// Ten seconds to a week.
    package static let refreshRange: ClosedRange<Int64> = 10...604_800
    /// If the keys are unchanged, `fetchedAt` is updated after this interval.
    package static let fetchedAtSeconds: Int64 = 3_600
}

extension IssuerRecord: TableRow {
    static let collection = StateCollection.issuers
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, IssuerRecord>>? { \.issuers }
    var key: String { name }

    mutating func fields(_ visit: inout some FieldVisitor) {
        settings.fields(&visit)
        visit("rules", &rules, max: StateLimits.issuerRulesMax)
        visit("fetched_at", &fetchedAt)
        visit("fetch", &fetch)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("source_version", &sourceVersion)
        visit("version", &version)
        visit("narrowed_version", &narrowedVersion)
    }
}

extension TrustState {
    /// Finds the issuer by a token's `iss`, which must match byte for byte.
    package func issuer(of iss: String) -> IssuerRecord? {
        issuers.values.first { $0.issuer.utf8.elementsEqual(iss.utf8) }
    }
}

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

/// Removes an issuer. Its tokens, and all tokens derived from them, are then rejected.
package struct RemoveIssuer: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("remove_issuer", event: "issuer-deleted", since: 2)
    var facts: ChangeFacts { .removal }

    package var name = ""
    package var expectedVersion: LogIndex?

    init() {}

    package init(name: String) { self.name = name }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("name", &name, .issuerName, shown: "issuer")
        visit("expected_version", &expectedVersion, since: Self.conditionLevel)
    }

    func repetition(in state: TrustState) -> Repetition { Repetition(changes: [RemoveIssuer(name: name)]) }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", name) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        try checkVersion(try step.issuer(name).version)
        step.remove(IssuerRecord.self, name)
        return step.done(name)
    }
}

extension Step {
    func issuer(_ name: String) throws(CommandRefusal) -> IssuerRecord {
        guard let record = state.issuers[name] else {
            throw CommandRefusal(.issuerUnknown, "there is no issuer \"\(name)\"")
        }
        return record
    }
}

/// Names of issuers, and of their rules.
package enum IssuerName {
    package static let lengthMax = 64
    package static let rule =
        "must be 1 to \(lengthMax) lower-case letters, digits, dots, hyphens or underscores, and begin with a letter or digit"
    /// Reserved, because the subjects of other kinds of tokens have this prefix.
    private static let taken = ["imported"]

    package static func isValid(_ name: String) -> Bool {
        guard let first = name.utf8.first, isAlphanumeric(first), name.utf8.count <= lengthMax, !taken.contains(name)
        else { return false }
        return name.utf8.allSatisfy { isAlphanumeric($0) || "._-".utf8.contains($0) }
    }

    private static func isAlphanumeric(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "a")...UInt8(ascii: "z"): true
        default: false
        }
    }
}

extension Rule<String> {
    static var issuerName: Self {
        Self { (value, field) throws(CommandRefusal) in
            guard IssuerName.isValid(value) else { throw .invalid(field, IssuerName.rule) }
        }
    }
    static var issuerNameOrNone: Self {
        Self { (value, field) throws(CommandRefusal) in if !value.isEmpty { try issuerName.check(value, field) } }
    }
    /// A StringOrURI (RFC 7519 §2), because not every `iss` is a URL.
    static var issuer: Self {
        Self { (value, field) throws(CommandRefusal) in
            try Check.key(value, field, bytesMax: StateLimits.issuerBytesMax)
        }
    }
    /// Checks only the length and the characters. The proposer validates the URL syntax.
    static var address: Self { issuer }
    static var addressOrNone: Self {
        Self { (value, field) throws(CommandRefusal) in if !value.isEmpty { try address.check(value, field) } }
    }
}

extension Rule<[String]> {
    static var audiences: Self {
        Self { (values, field) throws(CommandRefusal) in
            guard (1...StateLimits.audiencesMax).contains(values.count) else {
                throw .invalid(field, "must hold 1 to \(StateLimits.audiencesMax) audiences")
            }
            for value in values { try Check.text(value, field) }
        }
    }
}

extension Rule<[[UInt8]]> {
    static var issuerAuthoritiesOrNone: Self {
        Self { (value, field) throws(CommandRefusal) in if !value.isEmpty { try issuerAuthorities.check(value, field) }
        }
    }
}
