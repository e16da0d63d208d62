package import JOSE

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
