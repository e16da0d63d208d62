import HashTreeCollections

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
    static let kind = ChangeKind("add_issuer", event: "issuer-created")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .recorded(.issuer)) }
    var recordsTrace: Bool { true }

    /// The prefix of the subjects of its tokens: `NAME:SUB`.
    package var name = ""
    /// The exact `iss` claim of its tokens.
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
    /// The published keys that are not used to verify tokens.
    package var skippedKeys: [SkippedIssuerKey] = []
    /// The claim that replaces a missing `aud`.
    package var audienceClaim: String?
    /// The claim that replaces a missing `sub`.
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
        visit("authorities", &authorities, .issuerAuthorities, max: StateLimits.issuerAuthoritiesMax)
        visit("source", &source, shown: true)
        visit("keys_url", &keysURL, .address, shown: true)
        visit("refresh_seconds", &refreshSeconds, .range(IssuerRecord.refreshRange), shown: true)
        visit("keys", &keys, .issuerKeysOrNone)
        visit("discovery_url", &discoveryURL, .address, shown: true)
        visit("login_scopes", &loginScopes, .scopes, shown: true)
        visit("skipped_keys", &skippedKeys, absent: [], max: StateLimits.issuerSkippedKeysMax)
        visit("audience_claim", &audienceClaim, .substituteClaim, shown: true)
        visit("subject_claim", &subjectClaim, .substituteClaim, shown: true)
    }

    func checkWhole() throws(CommandRefusal) {
        guard (source == .url) == (keysURL != nil) else {
            throw .invalid("keys_url", "must be there where the source is \"url\", and only there")
        }
        guard source != .file || !keys.isEmpty else {
            throw .invalid("keys", "must be given where the source is \"file\"")
        }
    }

    func summarize(to writer: inout RecordWriter) {
        if let authorities { writer.put("ca_count", Int64(authorities.count)) }
        if !keys.isEmpty { writer.putIssuerKeys(keys) }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", name) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.issuers[name] == nil else {
            throw CommandRefusal(.issuerExists, "there is an issuer \"\(name)\" already")
        }
        if let other = step.state.issuer(of: issuer) {
            throw CommandRefusal(.issuerExists, "tokens of \(issuer) are those of the issuer \"\(other.name)\" already")
        }
        guard !isIssuer(of: try step.cluster()) else {
            throw .invalid("issuer", "must not be the cluster itself")
        }
        try step.checkRoom(step.state.issuers.count, below: StateLimits.issuersMax, "issuers")
        let record = IssuerRecord(
            settings: self, fetchedAt: keys.isEmpty ? nil : step.now, createdAt: step.now, createdBy: step.author,
            trace: step.trace, sourceVersion: step.index, version: step.index, narrowedVersion: step.index)
        step.putConfigured(record)
        try step.carryOverRevocations(to: self)
        return step.done(name)
    }

    /// Whether the cluster uses or has used this `iss` for its own tokens.
    private func isIssuer(of cluster: ClusterRecord) -> Bool {
        if issuer == cluster.issuer || issuer == cluster.foundingIssuer { return true }
        return cluster.formerIssuers.contains { $0.issuer == issuer }
    }
}

extension RecordWriter {
    /// A key need not have an ID.
    mutating func putIssuerKeys(_ keys: [IssuerKey]) {
        put("key_count", Int64(keys.count))
        put("key_ids", keys.compactMap(\.keyID))
    }
}
