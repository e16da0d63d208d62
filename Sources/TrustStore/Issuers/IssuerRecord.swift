import HashTreeCollections
package import Raft

/// An external issuer whose tokens the cluster accepts, with its keys and the rules that grant access to its tokens.
package struct IssuerRecord: Sendable, Equatable {
    /// The current configuration and keys. They have the same fields as the change that adds an issuer.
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
    /// The index of the log entry that created the issuer or last reduced the access of its tokens. Earlier tokens from
    /// an exchange are rejected, unless they carry `versions` instead.
    package var narrowedVersion = LogIndex.zero
    package internal(set) var versions: IssuerVersions = IssuerVersions()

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
        visit("versions", &versions, absent: IssuerVersions())
    }
}

extension TrustState {
    /// Finds the issuer by a token's `iss`, which must match byte for byte.
    package func issuer(of iss: String) -> IssuerRecord? {
        issuers.values.first { $0.issuer.utf8.elementsEqual(iss.utf8) }
    }
}

extension Step {
    /// Returns the issuer with this name, or rejects the command.
    func issuer(_ name: String) throws(CommandRefusal) -> IssuerRecord {
        guard let record = state.issuers[name] else {
            throw CommandRefusal(.issuerUnknown, "there is no issuer \"\(name)\"")
        }
        return record
    }
}
