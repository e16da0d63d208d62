import HashTreeCollections
import JOSE
import TrustStore

extension TokenView {
    /// The restricted certificate that signed or obtained the token or its first parent, if a limit applies to it.
    package func limitingCertificate(of token: VerifiedToken) -> (fingerprint: String, limit: AudienceLimit)? {
        guard !token.certificates.isEmpty else { return nil }
        let fingerprint: String? = token.method == .certificate ? token.keyID : restrictedMaker(of: token)
        guard let fingerprint, let entry = state.certificateEntry(presented: fingerprint),
            let limit = AudienceLimit(of: entry, in: state)
        else { return nil }
        return (fingerprint, limit)
    }

    /// The limit of a certificate that the token exceeds, or nil if it exceeds none.
    func exceededLimit(of token: VerifiedToken) -> AudienceLimit? {
        guard let (fingerprint, limit) = limitingCertificate(of: token) else { return nil }
        // Its projects confine such a token, so the certificate's owner may address it to any service.
        if token.method == .certificate, !limit.isOfRole, state.supports(.namedAccess) { return nil }
        let audiences: [String] = limit.isOfRole ? token.audiences ?? [] : token.audiences(obtainedBy: fingerprint)
        guard limit.allows(audiences, in: self) else { return limit }
        // A token that the certificate signed is valid only as long as the certificate, which has the same limit.
        guard token.method == .cluster, let secondsMax = limit.secondsMax else { return nil }
        let start: Int64 = max(0, token.issuedAt ?? 0)
        let lifetime: Int64 = max(token.expiresAt ?? .max, start) - start
        return lifetime > secondsMax ? limit : nil
    }

    /// The part of an external token's scopes that its rules grant for all of these audiences.
    ///
    /// Returns nil if no matching rule allows one of the audiences.
    package func scopes(ofExternal token: VerifiedToken, for audiences: [String]) -> ScopeSet? {
        var scopes: ScopeSet = token.scopes
        for audience in audiences.isEmpty ? [state.cluster?.issuer ?? ""] : audiences {
            // A service could otherwise use the tokens that it receives to call the API.
            if state.supports(.namedAccess), isOwnAudience(audience), !isForCluster(token) { return nil }
            // A rule without a limit allows every audience.
            let allowing: [IssuerRule] = matchingRules(of: token).filter {
                AudienceLimit(listed: $0.audiences, in: state)?.allows([audience], in: self) ?? true
            }
            guard !allowing.isEmpty else { return nil }
            scopes = ScopeSet(scopes.common(with: ScopeSet(allowing.flatMap(\.scopes))))
        }
        return scopes
    }

    /// The scopes that an external token has at the API. Nil if the API rejects its audience.
    func apiScopes(ofExternal token: VerifiedToken) -> ScopeSet? {
        // The check of the scopes reports a token that matches no rule.
        guard state.supports(.namedAccess), token.foreign?.grant != nil else { return token.scopes }
        return scopes(ofExternal: token, for: [])
    }

    /// The audiences for an exchange of an external token that names none. An empty list means the cluster.
    package func defaultAudiences(ofExternal token: VerifiedToken) -> [String] {
        guard scopes(ofExternal: token, for: []) == nil else { return [] }
        let defaults: [String] = matchingRules(of: token).compactMap {
            AudienceLimit(listed: $0.audiences, in: state)?.defaultAudience(in: state)
        }
        return Array(defaults.filter { scopes(ofExternal: token, for: [$0]) != nil }.prefix(1))
    }

    func matchingRules(of token: VerifiedToken) -> [IssuerRule] {
        guard let origin = token.foreign, let names = origin.grant?.rules else { return [] }
        return state.issuers[origin.issuer]?.rules.filter { names.contains($0.name) } ?? []
    }
}

extension VerifiedToken {
    /// For each limited client that obtained a parent, the audiences of that parent. Only the minter writes this claim,
    /// and only when an exchange changes the audiences.
    static let parentAudiencesClaim: String = "credence_parent_aud"

    /// The audiences of the token that this client obtained, which is this token or one of its parents.
    func audiences(obtainedBy id: String) -> [String] {
        let mayBeClientOfParent = method == .cluster && id != client
        if mayBeClientOfParent, let parentAudiences: [JSON] = claims[Self.parentAudiencesClaim]?[id]?.arrayValue {
            return parentAudiences.compactMap(\.stringValue)
        }
        return audiences ?? []
    }

    /// The value of `parentAudiencesClaim` for a token that is derived from this one.
    var audiencesByClient: JSONObject {
        var object = JSONObject()
        for id in secretClients + certificates { object[id] = .strings(audiences(obtainedBy: id)) }
        return object
    }
}

extension ScopeSet {
    /// The scopes that both sets permit. For example, `admin` and `write` have `write` in common.
    package func common(with other: ScopeSet) -> [String] {
        var seen: Set<String> = []
        return (names.filter(other.permits) + other.names.filter(permits)).filter { seen.insert($0).inserted }
    }
}
