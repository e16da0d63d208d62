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
        let opening: String = "only for calls to Credence itself: its own API rejects this token, because"
        let advice: String = "a token for that API needs the audience \(issuer)"
        if token.isAPIKey { return "\(opening) an API key is for other services" }
        guard TokenRules.isMeant(token, for: apiAudience, in: self) else {
            return "\(opening) its audience is another service; \(advice)"
        }
        return lacksRequiredAPIAudience(token) ? "\(opening) api_audience is required; \(advice)" : nil
    }
}

extension VerifiedToken {
    /// A token that a client signed with its certificate's key was made for the API, and needs no audience.
    package var lacksAudience: Bool { method != .certificate && audiences == nil }
}
