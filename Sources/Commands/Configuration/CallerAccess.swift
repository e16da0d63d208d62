import JOSE
import TrustStore

/// The resources through which the caller of `apply` is an administrator.
struct CallerAccess: Sendable {
    /// Lists, for each kind of resource, the IDs on which the caller's credential depends. Roles are never listed.
    private var sources: JSON = .object([:])

    init() {}

    /// - Parameter sources: The field `auth_sources` of `GET /1.0`.
    init(_ sources: JSON) { self.sources = sources }

    func depends(on entry: ConfigurationEntry) -> Bool {
        sources[entry.kind.rawValue]?.texts.contains(entry.id) == true
    }

    /// Whether the caller may be an administrator through this rule of the issuer.
    private func depends(onRule rule: JSON, of issuer: ConfigurationEntry) -> Bool {
        guard depends(on: issuer), rule["scopes"]?.texts.contains("admin") == true else { return false }
        if let names: [String] = sources["issuer_rules"]?.texts {
            return names.contains(rule["name"]?.stringValue ?? "")
        }
        guard let claims else { return true }
        return ConfigurationRules.issuerRule(rule).matches(claims)
    }

    /// Whether the caller would no longer be an administrator after the update.
    func isLost(changing old: ConfigurationEntry, to new: ConfigurationEntry) -> Bool {
        guard depends(on: old) else { return false }
        switch old.kind {
        case .roles: return false
        case .clients: return old.texts("scopes").contains("admin") && !new.texts("scopes").contains("admin")
        case .authorities, .certificates: return old.values["restricted"] == false && new.values["restricted"] == true
        case .issuers: return isLost(changingIssuer: old, to: new)
        }
    }

    private func isLost(changingIssuer old: ConfigurationEntry, to new: ConfigurationEntry) -> Bool {
        let replacesClaimName = ["audience_claim", "subject_claim"].contains { field in
            !old.text(field).isEmpty && old.text(field) != new.text(field)
        }
        if replacesClaimName { return true }
        guard let claims else {
            // The claims of the original token are not known, so the new configuration must not take anything away.
            let removesAudience = !Set(old.texts("audiences")).isSubset(of: new.texts("audiences"))
            // A rule that only grows keeps its tokens. The member's rehearsal decides that.
            let needsRehearsal: Bool = sources["issuer_rules"] != nil
            let changesOwnRule: Bool = old.rules.contains { depends(onRule: $0, of: old) && !new.rules.contains($0) }
            return removesAudience || (changesOwnRule && !needsRehearsal)
        }
        let changesAudiences = new.values["audiences"] != old.values["audiences"]
        let callerAudiences = Self.audiences(in: claims, fallbackClaim: new.text("audience_claim"))
        if changesAudiences, callerAudiences.isDisjoint(with: new.texts("audiences")) { return true }
        return Self.makesAdministrator(old.rules, of: claims) && !Self.makesAdministrator(new.rules, of: claims)
    }

    private static func audiences(in claims: JSONObject, fallbackClaim: String) -> Set<String> {
        guard let claim = claims["aud"] ?? ClaimPath.find(fallbackClaim, in: claims) else { return [] }
        if let audience = claim.stringValue { return [audience] }
        return Set(claim.texts)
    }

    /// Whether the change might lock the caller out in a way that only a member can decide. `apply` rejects such a
    /// change if the member cannot rehearse the plan.
    func isAtRisk(from change: PlannedChange) -> Bool {
        guard case .update(let old, let new) = change, depends(on: old) else { return false }
        func differs(_ field: String) -> Bool { old.values[field] != new.values[field] }
        switch old.kind {
        case .roles, .certificates, .authorities: return false
        case .clients: return differs("audiences") || !Set(old.texts("scopes")).isSubset(of: new.texts("scopes"))
        case .issuers:
            // A token that was exchanged for one of the issuer may be rejected when a rule changes.
            if claims == nil, !new.rules.starts(with: old.rules) { return true }
            guard let before = old.values["keys"]?["keys"]?.arrayValue,
                let after = new.values["keys"]?["keys"]?.arrayValue
            else { return ["keys", "keys_url", "discovery_url"].contains(where: differs) }
            let removesKey = !before.allSatisfy(after.contains)
            return removesKey
        }
    }

    /// Whether a trusted CA that gives the caller access now would no longer be needed.
    ///
    /// - Parameter later: The sources after some changes.
    func stopsDependingOnAuthority(with later: JSON) -> Bool {
        !Set(sources["authorities"]?.texts ?? []).isSubset(of: later["authorities"]?.texts ?? [])
    }

    /// The claims of the caller's token, if an external issuer signed it. Nil also for a cluster token that was
    /// obtained by an exchange, although such a caller still depends on the issuer.
    private var claims: JSONObject? { sources["issuer_claims"]?.objectValue }

    /// The first matching rule sets the projects, and a token with projects has no access to the cluster itself.
    private static func makesAdministrator(_ rules: [JSON], of claims: JSONObject) -> Bool {
        let matching: [IssuerRule] = rules.map(ConfigurationRules.issuerRule).filter { $0.matches(claims) }
        return matching.first?.projects.isEmpty == true
            && matching.contains { $0.projects.isEmpty && $0.scopes.contains("admin") }
    }
}
