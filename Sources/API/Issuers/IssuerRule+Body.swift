import Bodies
import JOSE
import TrustStore

extension IssuerRule {
    init(_ body: Body<NewIssuerRuleFields>) throws(Problem) {
        let match: [ClaimMatch] = try body.match.members.map { (claim) throws(Problem) in
            guard let patterns = Self.patterns(in: claim.value) else {
                throw .field("\(body.path(of: \.match)).\(claim.name)", "must be a string or an array of strings")
            }
            return ClaimMatch(claim.name, patterns)
        }
        self.init(name: body.name.lowercased(), match: match, scopes: body.scopes, projects: body.projects)
        audiences = body.audiences.unlessEmpty
    }

    /// The rule to store. Throws if it is new or changed, and leaves out what limits its access.
    func checked(for issuer: IssuerRecord, in state: TrustState) throws(Problem) -> IssuerRule {
        var rule: IssuerRule = self
        rule.audiences = audiences.map(state.stored)
        guard !issuer.rules.contains(rule) else { return rule }

        let label: String = name.isEmpty ? "the rule" : "the rule \(name)"
        if audiences == nil, Audiences.areRequired(forScopes: scopes) {
            throw .field("audiences", "of \(label) \(Audiences.requirement)")
        }
        if let shared: SharedIssuer = .named(issuer.issuer), !shared.isOwnerNamed(by: rule) {
            throw .field(
                "match",
                "of \(label) must name an owner without a wildcard, such as \(shared.example), because anyone can get a token from this issuer"
            )
        }
        return rule
    }

    /// Nil unless the value is a string, or an array of one or more strings.
    private static func patterns(in value: JSON) -> [String]? {
        guard let elements = value.arrayValue else { return value.stringValue.map { [$0] } }
        let patterns = elements.compactMap(\.stringValue)
        guard !patterns.isEmpty, patterns.count == elements.count else { return nil }
        return patterns
    }

    /// The complete list of rules in an update, or nil if it keeps the current ones.
    static func all(in body: Body<IssuerChangeFields>) throws -> [IssuerRule]? {
        try body.rules?.enumerated().map { (position, json) throws in
            let listed: Body<ListedIssuerRuleFields> = try Body(request: json, path: "rules[\(position)]")
            var rule = try IssuerRule(listed.rule)
            rule.version = listed.version
            return rule
        }
    }
}
