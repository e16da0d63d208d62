internal import HashTreeCollections
internal import Raft
internal import TrustStore

extension MintRequest {
    /// A token from more rules depends on all rules of its issuer, so that it stays small enough for a cookie.
    static let namedRulesMax: Int = 16

    /// Makes the new token depend only on the issuer rules that grant its scopes, audiences and projects. Call it once the
    /// request has those, and its `client`.
    ///
    /// - Parameter token: The token that is exchanged. Nothing changes unless an external issuer signed it.
    package mutating func dependOnGrantingRules(of token: VerifiedToken, in view: TokenView) {
        guard view.state.supports(.ruleDependence), let origin: ForeignOrigin = token.foreign,
            let issuer: IssuerRecord = view.state.issuers[origin.issuer], issuer.version == token.keyVersion
        else { return }
        let matching: [IssuerRule] = view.matchingRules(of: token)
        let granting: [IssuerRule] = matching.filter { rule in
            let setsProjects: Bool = rule.name == matching[0].name && !rule.projects.isEmpty
            let grantsScope: Bool = scopes.isEmpty || scopes.contains(where: ScopeSet(rule.scopes).permits)
            return setsProjects || (grantsScope && allowsAnyAudience(rule, in: view))
        }
        guard (1...Self.namedRulesMax).contains(granting.count) else { return }
        client?.parentKeyIDs = [origin.key.depending(onRules: granting.map(\.name), of: issuer).text]
    }

    private func allowsAnyAudience(_ rule: IssuerRule, in view: TokenView) -> Bool {
        guard let limit = AudienceLimit(listed: rule.audiences, in: view.state) else { return true }
        return audiences.isEmpty ? limit.allows([], in: view) : audiences.contains { limit.allows([$0], in: view) }
    }
}
