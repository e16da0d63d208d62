internal import TrustStore

/// The audience that a token needs to authenticate its holder at the cluster's own API.
extension TokenView {
    /// A token for another service must not authenticate its holder here.
    package var apiAudience: Expectation.Audience { state.cluster.map { .namedIfAny($0.issuer) } ?? .unasked }

    /// Whether the setting `api_audience` keeps the token out of the API.
    package func lacksRequiredAPIAudience(_ token: VerifiedToken) -> Bool {
        token.lacksAudience && state.settings.apiAudience == ClusterSettings.audienceRequired
    }

    /// Why the API rejects a token that a service may accept. Nil if its audience is no obstacle.
    func apiRejection(of token: VerifiedToken) -> String? {
        let issuer: String = ExplainerWalk.shown(state.cluster?.issuer)
        let opening: String = "Credence's own API rejects this token"
        if token.isAPIKey { return "\(opening), because an API key is only for other services" }
        if !TokenRules.isMeant(token, for: apiAudience, in: self) {
            let mayOmit: Bool =
                token.method == .certificate || state.settings.apiAudience != ClusterSettings.audienceRequired
            return
                "\(opening), because its audience is another service; a token for the API needs the audience \(issuer)"
                + (mayOmit ? ", or no aud claim" : "")
        }
        guard lacksRequiredAPIAudience(token) else { return nil }
        return "\(opening), because api_audience is required; a token for the API needs the audience \(issuer)"
    }
}

extension VerifiedToken {
    /// A token that a client signed with its certificate's key was made for the API, and needs no audience.
    package var lacksAudience: Bool { method != .certificate && audiences == nil }
}
