package import JOSE
import Raft

/// A rule's condition on one claim.
package struct ClaimMatch: Sendable, Equatable {
    /// A `ClaimPath`.
    package var claim = ""
    /// `ClaimPattern`s. At least one must match.
    package var patterns: [String] = []

    package init(_ claim: String, _ patterns: [String]) {
        self.claim = claim
        self.patterns = patterns
    }

    /// Claims whose value is a list of words separated by spaces (RFC 8693 §4.2, and Microsoft Entra ID).
    private static let claimsOfWords: Set<String> = ["scope", "scp"]

    /// The strings that the patterns are compared with.
    package func values(in claims: JSONObject, version: Int64) -> [String] {
        let value = version == 1 ? ClaimPath(claim)?.value(in: claims) : ClaimPath.find(claim, in: claims)
        return value.map(ClaimPattern.texts) ?? []
    }

    /// Nil if the claim is not compared word by word.
    func words(of values: [String], in claims: JSONObject, version: Int64) -> [String]? {
        guard version > 1, Self.claimsOfWords.contains(claim), claims[claim]?.stringValue != nil else { return nil }
        return values.flatMap { $0.utf8.split(separator: UInt8(ascii: " ")) }.map {
            String(decoding: $0, as: UTF8.self)
        }
    }

    package func matches(_ claims: JSONObject, version: Int64 = 1) -> Bool {
        let values = values(in: claims, version: version)
        let space = UInt8(ascii: " ")
        let words = words(of: values, in: claims, version: version) ?? values
        // A pattern with a space can only mean the whole claim.
        return patterns.contains {
            ($0.utf8.contains(space) ? values : words).contains(where: ClaimPattern($0).matches)
        }
    }
}

extension ClaimMatch: Record {
    init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("claim", &claim, .claim)
        visit("patterns", &patterns, .patterns)
    }
}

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
    /// Patterns for the audiences for which a token can be exchanged through this rule. Nil allows any audience.
    package var audiences: [String]?

    package static let newestVersion: Int64 = 2

    package init(name: String = "", match: [ClaimMatch], scopes: [String], projects: [String] = []) {
        self.name = name
        self.match = match
        self.scopes = scopes
        self.projects = projects
    }

    package func matches(_ claims: JSONObject) -> Bool {
        !match.isEmpty && match.allSatisfy { $0.matches(claims, version: version) }
    }

    /// The rule as it is stored when it is added to this cluster now.
    package func asNew(in state: TrustState) -> IssuerRule {
        var rule = self
        rule.version = IssuerFeatures.areEnabled(in: state) ? Self.newestVersion : 1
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
        visit("version", &version, .range(1...Self.newestVersion), absent: 1, since: Feature.issuerExtensions.level)
        visit("audiences", &audiences, .rolePatterns, shown: true, since: Feature.clientAudiences.level)
    }
}

/// The access that an issuer's rules grant to one token.
package struct IssuerGrant: Sendable, Equatable {
    /// The names of the matching rules that contribute to the grant, in rule order.
    package let rules: [String]
    package let scopes: [String]
    /// Empty means unrestricted.
    package let projects: [String]
}

extension IssuerRecord {
    /// Returns nil if no rule matches. Such a token gets no access.
    ///
    /// The first matching rule determines `projects`. A scope is included only if a matching rule grants it for all of
    /// those projects. Two rules together therefore never grant access that neither grants alone.
    package func grant(for claims: JSONObject) -> IssuerGrant? {
        let met = ruleIndex.rules(matching: claims)
        guard let first = met.first else { return nil }
        let adding = met.filter {
            $0.projects.isEmpty || !first.projects.isEmpty && Set(first.projects).isSubset(of: $0.projects)
        }
        var seen: Set<String> = []
        let scopes: [String] = adding.flatMap(\.scopes).filter { seen.insert($0).inserted }
        return IssuerGrant(rules: adding.map(\.name), scopes: scopes, projects: first.projects)
    }
}

package struct AddIssuerRule: AppliedChange {
    static let kind = ChangeKind("add_issuer_rule", event: "issuer-updated", since: 2)
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .recorded(.issuer)) }

    package var issuer = ""
    /// An unnamed rule is named after the index of its log entry.
    package var rule = IssuerRule()

    init() {}

    package init(_ rule: IssuerRule, to issuer: String) {
        self.issuer = issuer
        self.rule = rule
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("issuer", &issuer, .issuerName, shown: true)
        visit("rule", &rule)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", issuer) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.issuer(issuer)
        try step.checkRoom(record.rules.count, below: StateLimits.issuerRulesMax, "rules of this issuer")
        var rule = rule
        if rule.name.isEmpty { rule.name = String(step.index.rawValue) }
        guard !record.rules.contains(where: { $0.name == rule.name }) else {
            throw CommandRefusal(.issuerRuleExists, "the issuer \"\(issuer)\" has a rule \"\(rule.name)\" already")
        }
        record.rules.append(rule)
        record.version = step.index
        step.put(record)
        return step.done(rule.name)
    }
}

package struct RemoveIssuerRule: AppliedChange {
    static let kind = ChangeKind("remove_issuer_rule", event: "issuer-updated", since: 2)
    var facts: ChangeFacts { ChangeFacts(access: .removed, trust: .recorded(.issuer)) }

    package var issuer = ""
    package var name = ""

    init() {}

    package init(_ name: String, of issuer: String) {
        self.issuer = issuer
        self.name = name
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("issuer", &issuer, .issuerName, shown: true)
        visit("name", &name, .issuerName, shown: "rule")
    }

    func repetition(in state: TrustState) -> Repetition { Repetition(changes: [self]) }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", issuer) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.issuer(issuer)
        guard record.rules.contains(where: { $0.name == name }) else {
            throw CommandRefusal(.issuerRuleUnknown, "the issuer \"\(issuer)\" has no rule \"\(name)\"")
        }
        record.rules.removeAll { $0.name == name }
        record.version = step.index
        record.narrowedVersion = step.index
        step.put(record)
        return step.done(name)
    }
}

extension Rule<String> {
    static var claim: Self {
        Self { (value, field) throws(CommandRefusal) in
            guard ClaimPath(value) != nil else {
                throw .invalid(
                    field, "must name a claim in at most \(ClaimPath.bytesMax) bytes, one inside another as outer/inner"
                )
            }
        }
    }
}

extension Rule<[String]> {
    static var patterns: Self {
        Self { (values, field) throws(CommandRefusal) in
            guard (1...StateLimits.claimPatternsMax).contains(values.count) else {
                throw .invalid(field, "must hold 1 to \(StateLimits.claimPatternsMax) values")
            }
            guard values.allSatisfy({ $0.utf8.count <= ClaimPattern.bytesMax }) else {
                throw .invalid(field, "must hold values of at most \(ClaimPattern.bytesMax) bytes")
            }
        }
    }
}

extension Rule<[ClaimMatch]> {
    /// A rule needs at least one condition. Otherwise it would accept anyone who has an account at the issuer.
    static var matches: Self {
        Self { (values, field) throws(CommandRefusal) in
            guard (1...StateLimits.claimMatchesMax).contains(values.count) else {
                throw .invalid(
                    field,
                    "must say what 1 to \(StateLimits.claimMatchesMax) claims must be; sub=** is any token of the issuer"
                )
            }
        }
    }
}
