package import JOSE

/// Grants scopes to those tokens of an issuer whose claims satisfy the conditions.
package struct IssuerRule: Sendable, Equatable {
    /// Unique among the rules of the issuer.
    package var name = ""
    /// All conditions must be satisfied.
    package var match: [ClaimMatch] = []
    package var scopes: [String] = []
    /// Empty means unrestricted.
    package var projects: [String] = []
    /// How the conditions are read. A stored rule keeps its version, so that an upgrade never makes it match more
    /// tokens.
    ///
    /// Version 2 also finds claim names that contain slashes, and compares `scope` and `scp` word by word.
    package var version: Int64 = 1
    /// Patterns for the audiences for which a token can be exchanged through this rule. Without a list, the rule applies
    /// only to a token's own audience, and is exchanged only for the cluster.
    package var audiences: [String]?

    package static let newestVersion: Int64 = 2

    package init(name: String = "", match: [ClaimMatch], scopes: [String], projects: [String] = []) {
        self.name = name
        self.match = match
        self.scopes = scopes
        self.projects = projects
    }

    /// Whether the claims satisfy all conditions. A rule without conditions matches no token.
    package func matches(_ claims: JSONObject) -> Bool {
        !match.isEmpty && match.allSatisfy { $0.matches(claims, version: version) }
    }

    /// Scopes that a rule grants for some projects do not apply to the cluster.
    package var grantsAdministration: Bool { scopes.contains(BuiltInScopes.admin) && projects.isEmpty }

    /// Whether this rule applies to all projects of `other`.
    func coversProjects(of other: IssuerRule) -> Bool {
        if projects.isEmpty { return true }
        return !other.projects.isEmpty && Set(other.projects).isSubset(of: projects)
    }

    /// The rule as it is stored when it is added now.
    package var asNew: IssuerRule {
        var rule = self
        rule.version = Self.newestVersion
        return rule
    }
}

extension IssuerRule: Record {
    init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("name", &name, .issuerNameOrNone, shown: "rule")
        visit("match", &match, .matches, shown: true)
        visit("scopes", &scopes, .scopes, shown: true)
        visit("projects", &projects, .projects, shown: true)
        visit(
            "version", &version, .range(1...Self.newestVersion), shown: true, absent: 1)
        visit("audiences", &audiences, .rolePatterns, shown: true)
    }
}
