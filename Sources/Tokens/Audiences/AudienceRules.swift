internal import HashTreeCollections
internal import JOSE
package import TrustStore

/// Decides whether a token was issued for the service, or for the API, to which it is presented.
extension TokenView {
    func isMeant(_ token: VerifiedToken, for audience: Expectation.Audience) -> Bool {
        guard hasAudienceOfItsIssuer(token) else { return false }
        switch audience {
        case .unasked, .any:
            return true
        case .named(let wanted):
            return has(audience: wanted, among: trustedAudiences(of: token))
        case .unnamed:
            return !state.supports(.namedAccess) || isForCluster(token)
        case .api:
            guard token.foreign == nil else { return apiScopes(ofExternal: token) != nil }
            return isForCluster(token) && verifyingKeyID(of: token) == nil
        }
    }

    /// The token's audiences for which its signer is trusted. An external issuer or a Filecoin node can write any others.
    package func trustedAudiences(of token: VerifiedToken) -> [String] {
        let audiences: [String] = token.audiences ?? []
        switch token.method {
        case .issuer where state.supports(.namedAccess):
            guard let name: String = token.foreign?.issuer, let issuer: IssuerRecord = state.issuers[name] else {
                return []
            }
            return audiences.filter { accepts(audiences: [$0], from: issuer) }
        case .imported:
            return state.importedKeys[token.keyID].map(signsForServices) == true ? audiences : []
        case .cluster:
            return comesFromNode(token) ? [] : audiences
        case .issuer, .certificate:
            return audiences
        }
    }

    /// The tokens of Forest and Lotus have no audience.
    func signsForServices(_ key: ImportedKeyRecord) -> Bool { key.administers || key.origin == .jwk }

    /// Whether the token or its first parent is signed with a secret that cannot sign for services.
    package func comesFromNode(_ token: VerifiedToken) -> Bool {
        verifyingKeyID(of: token).flatMap { state.importedKeys[$0] }.map(signsForServices) == false
    }

    /// - Parameter wanted: one audience, or `Audiences.cluster`.
    package func has(audience wanted: String, among audiences: [String]) -> Bool {
        if audiences.contains(where: { $0.hasSameBytes(as: wanted) }) { return true }
        return wanted == Audiences.cluster && audiences.contains(where: isIssuerURL)
    }

    /// Whether an external token has one of the audiences for which its issuer is trusted. True for any other token.
    package func hasAudienceOfItsIssuer(_ token: VerifiedToken) -> Bool {
        guard let foreign: ForeignOrigin = token.foreign, !foreign.isMeant else { return true }
        return state.issuers[foreign.issuer].map { accepts(audiences: token.audiences, from: $0) } ?? false
    }

    package func accepts(audiences: [String]?, from issuer: IssuerRecord) -> Bool {
        issuer.audiences.contains { has(audience: $0, among: audiences ?? []) }
    }

    /// Whether the token has no audience, or has the cluster as one of them.
    func isForCluster(_ token: VerifiedToken) -> Bool {
        // An API key is always for a service, even if its audience is the cluster.
        guard let audiences: [String] = token.audiences else { return !token.isAPIKey }
        switch token.method {
        // A client may know the cluster only by the address that it calls.
        case .certificate: return audiences.contains(where: isOwnAudience)
        case .issuer:
            return token.foreign?.isForSignIn == true || trustedAudiences(of: token).contains(where: isIssuerURL)
        case .cluster, .imported: return !token.isAPIKey && audiences.contains(where: isIssuerURL)
        }
    }

    /// The current issuer URL, a previous one, or the address of a member.
    package func isOwnAudience(_ audience: String) -> Bool { isIssuerURL(audience) || isOwnAddress(audience) }

    private func isIssuerURL(_ audience: String) -> Bool { TokenRules.isIssued(by: state.cluster, audience) }

    /// The imported secret that signed the token or its first parent, if that secret grants no access to the API.
    package func verifyingKeyID(of token: VerifiedToken) -> String? {
        let keyID: String? = token.method == .imported ? token.keyID : token.lineage.keyIDs.first
        guard let keyID, state.importedKeys[keyID]?.administers == false else { return nil }
        return keyID
    }

    /// Whether the setting `api_audience` keeps the token out of the API.
    package func lacksRequiredAPIAudience(_ token: VerifiedToken) -> Bool {
        token.lacksAudience && state.settings.apiAudience == ClusterSettings.audienceRequired
    }

    /// Why the API rejects a token that a service may accept, and the remedy. Nil if the API accepts its audience.
    package func apiRejection(of token: VerifiedToken) -> String? {
        let advice: String = "a token for the API needs the audience \(ExplainerWalk.shown(state.cluster?.issuer))"
        if token.isAPIKey { return "an API key is for other services" }
        if let keyID: String = verifyingKeyID(of: token) {
            return "the imported secret \(keyID) only verifies tokens; to change that, import it again with --admin"
        }
        if isMeant(token, for: .api) {
            return lacksRequiredAPIAudience(token) ? "api_audience is required; \(advice)" : nil
        }
        guard token.foreign != nil, isForCluster(token) else { return "its audience is another service; \(advice)" }
        return "none of the issuer rules that it matches has the audience \(Audiences.cluster)"
    }
}

extension VerifiedToken {
    /// A token that a client signed with its certificate's key was made for the API, and needs no audience.
    package var lacksAudience: Bool { method != .certificate && audiences == nil }
}
