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
    /// The access of a token with these claims. Nil if no rule matches, in which case the token gets no access.
    ///
    /// The first matching rule determines `projects`. A scope is included only if a matching rule grants it for all of
    /// those projects. Two rules together therefore never grant access that neither grants alone.
    ///
    /// - Parameter requiringOwners: Whether a rule that `lacksOwner` grants nothing. It still sets the projects, so
    ///   that no token gains access.
    package func grant(for claims: JSONObject, requiringOwners: Bool = true) -> IssuerGrant? {
        let matching = ruleIndex.rules(matching: claims)
        guard let first = matching.first else { return nil }
        let contributing = matching.filter { $0.coversProjects(of: first) && !(requiringOwners && lacksOwner($0)) }
        guard !contributing.isEmpty else { return nil }
        var seen: Set<String> = []
        let scopes: [String] = contributing.flatMap(\.scopes).filter { seen.insert($0).inserted }
        return IssuerGrant(rules: contributing.map(\.name), scopes: scopes, projects: first.projects)
    }
}
