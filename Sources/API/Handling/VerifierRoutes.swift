import HTTPTypes

/// The routes that a verifier serves in addition to `/auth/verify`. Authorization is the same as on other members.
enum VerifierRoutes {
    /// These are also served on the loopback port, because a verifier has no TLS port.
    private static let forServices: Set<String> = [
        "POST /oauth2/introspect", "POST /kubernetes/tokenreview", "GET /metrics",
    ]

    /// These are served only on the Unix socket, to explain rejected tokens and to check this member's health.
    private static let forOperators: Set<String> = [
        "POST /1.0/tokens/explain", "GET /1.0", "GET /1.0/cluster/members", "GET /1.0/cluster/status",
        "GET /1.0/doctor", "GET /1.0/crls", "GET /1.0/issuers", "POST /1.0/cluster/heal",
    ]

    static let refusal = Problem(
        .misdirectedRequest,
        "verifier: this member only verifies tokens; send this request to a member that is not a verifier (see credence cluster list)"
    )

    static func has(_ endpoint: Endpoint, inClear: Bool) -> Bool {
        let operation = "\(endpoint.method.rawValue) \(endpoint.path.template)"
        return endpoint.isServedInClear || forServices.contains(operation)
            || (!inClear && forOperators.contains(operation))
    }
}
