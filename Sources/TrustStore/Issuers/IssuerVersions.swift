import HashTreeCollections
package import Raft

/// When each part of an issuer last reduced the access of its tokens. A token from an exchange carries the versions of the
/// parts that it depends on, and is rejected once one of them differs.
///
/// The version of a part that has not changed since `Feature.ruleDependence` began is zero.
package struct IssuerVersions: Sendable, Equatable, Record {
    private struct RuleVersion: Sendable, Equatable, Record {
        var name: String = ""
        var version: LogIndex = .zero

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("name", &name)
            visit("version", &version)
        }
    }

    /// Of the issuer's audiences and substitute claims.
    package private(set) var settings: LogIndex = .zero
    private var rules: [RuleVersion] = []

    init() {}

    /// - Parameter former: The issuer before the log entry. Nil if the entry creates it.
    init(of issuer: IssuerRecord, after former: IssuerRecord?, at index: LogIndex) {
        settings = if let former, !issuer.hasNarrowerSettings(than: former) { former.versions.settings } else { index }
        rules = issuer.rules.map { rule in
            guard let former, former.rules.contains(where: { $0.name == rule.name && rule.grantsAll(of: $0) }) else {
                return RuleVersion(name: rule.name, version: index)
            }
            return RuleVersion(name: rule.name, version: former.versions.version(ofRule: rule.name))
        }
    }

    package func version(ofRule name: String) -> LogIndex { rules.first { $0.name == name }?.version ?? .zero }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("settings", &settings)
        visit("rules", &rules, max: StateLimits.issuerRulesMax)
    }
}

extension IssuerRule {
    /// Whether this rule matches every token that `old` matches, and grants it at least the same access.
    fileprivate func grantsAll(of old: IssuerRule) -> Bool {
        let matchesAll: Bool = match.allSatisfy { condition in
            old.match.contains { $0.claim == condition.claim && !condition.patterns.lacksAny(of: $0.patterns) }
        }
        let keepsAudiences: Bool = !(audiences ?? [Audiences.cluster]).lacksAny(
            of: old.audiences ?? [Audiences.cluster])
        return matchesAll && version == old.version && keepsAudiences && !scopes.lacksAny(of: old.scopes)
            && coversProjects(of: old)
    }
}

extension Step {
    /// Stores an issuer whose settings or rules may have changed.
    mutating func putConfigured(_ issuer: IssuerRecord) {
        var record: IssuerRecord = issuer
        if state.supports(.ruleDependence) {
            record.versions = IssuerVersions(of: issuer, after: state.issuers[issuer.name], at: index)
        }
        put(record)
    }
}
