/// Finds out whether removing an issuer rule could give a token more access.
///
/// The first matching rule sets a token's projects. Another matching rule adds its scopes only if it covers all of
/// those projects. When the first rule is removed, the next matching rule takes its place. It may name other projects,
/// or none, which means all projects.
package enum IssuerRuleRemoval {
    /// The names of the later rules that would give more access to a token that matches both them and the removed
    /// rule.
    package static func wideningRules(removing name: String, from rules: [IssuerRule]) -> [String] {
        guard let position = rules.firstIndex(where: { $0.name == name }) else { return [] }
        let removed = rules[position]
        let later = rules[(position + 1)...].filter { canBothMatch(removed, $0) }
        var names: [String] = []
        for index in later.indices where widens(later[index], after: removed, remaining: later[index...]) {
            names.append(later[index].name)
        }
        return names
    }

    /// Whether a token could gain access when `next` becomes its first matching rule instead of `removed`.
    ///
    /// - Parameter remaining: `next` and the rules after it.
    private static func widens(_ next: IssuerRule, after removed: IssuerRule, remaining: ArraySlice<IssuerRule>) -> Bool
    {
        guard removed.coversProjects(of: next) else { return true }
        // The projects do not grow, but rules that did not count for the wider set of projects may count now.
        return remaining.contains { rule in
            let startsToCount = rule.coversProjects(of: next) && !rule.coversProjects(of: removed)
            return startsToCount && !Set(rule.scopes).isSubset(of: removed.scopes)
        }
    }

    /// Any claim but `sub` may be a list, so only different literal subjects prove that no token matches both rules.
    private static func canBothMatch(_ first: IssuerRule, _ second: IssuerRule) -> Bool {
        guard let firstSubjects = literalSubjects(of: first), let secondSubjects = literalSubjects(of: second) else {
            return true
        }
        return !firstSubjects.isDisjoint(with: secondSubjects)
    }

    /// The only subjects that the rule can match. Nil if it has no condition on `sub` that is free of wildcards.
    private static func literalSubjects(of rule: IssuerRule) -> Set<String>? {
        for match in rule.match where match.claim == "sub" {
            if !match.patterns.contains(where: ClaimPattern.hasWildcard) { return Set(match.patterns) }
        }
        return nil
    }
}
