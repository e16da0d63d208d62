import HTTPTypes

/// All routes of this server. The OpenAPI document is generated from this table, so the two cannot disagree.
struct EndpointTable: Sendable {
    let endpoints: [Endpoint]
    /// The routes without path parameters, keyed by path.
    private let literal: [[PathPattern.Segment]: [Route]]

    private init(endpoints: [Endpoint]) {
        self.endpoints = endpoints
        literal = Dictionary(
            grouping: endpoints.filter(\.path.parameterNames.isEmpty).map { Route(endpoint: $0, parameters: [:]) },
            by: \.endpoint.path.segments)
    }

    static let all = EndpointTable(
        endpoints: [
            ServerEndpoints.all,
            TokenEndpoints.all,
            APIKeyEndpoints.all,
            APIKeyImportEndpoint.all,
            APIKeyExportEndpoint.all,
            SuspensionEndpoints.all,
            RevokeEndpoint.all,
            RevocationEndpoints.all,
            AccessEndpoints.all,
            AuditEndpoints.all,
            SnapshotEndpoints.all,
            EventEndpoint.all,
            KeyEndpoints.all,
            KeyImportEndpoints.all,
            ClusterEndpoints.all,
            BootstrapEndpoint.all,
            SuccessorEndpoint.all,
            PreviousMemberEndpoint.all,
            MemberEndpoints.all,
            ServerCertificateEndpoints.all,
            DataKeyEndpoints.all,
            SecretRotationEndpoint.all,
            ClusterTimeEndpoint.all,
            ClusterAuthorityEndpoints.all,
            SettingEndpoints.all,
            RehearsalEndpoint.all,
            OperationEndpoints.all,
            CertificateEndpoints.all,
            CertificateExplainEndpoint.all,
            ProjectEndpoints.all,
            AuthorityEndpoints.all,
            IssuerEndpoints.all,
            PeopleEndpoint.all,
            BackChannelLogout.all,
            IssuingEndpoints.all,
            ClusterListEndpoints.all,
            RenewalEndpoint.all,
            ClientEndpoints.all,
            RoleEndpoints.all,
            PublicEndpoints.all,
            OAuthEndpoints.all,
            OAuthTokenEndpoint.all,
            StatusListEndpoint.all,
            TokenReviewEndpoint.all,
            RPCEndpoints.all,
            MetricsEndpoints.all,
            DoctorEndpoint.all,
            ExpiryEndpoint.all,
            HistoryEndpoint.all,
            ConsoleEndpoints.all,
            ConsoleSignIn.all,
            ConsoleProviderSignIn.all,
        ].flatMap(\.self))

    /// An endpoint, and the values of the parameters in its path.
    final class Route: Sendable {
        let endpoint: Endpoint
        let parameters: [String: String]

        init(endpoint: Endpoint, parameters: [String: String]) {
            self.endpoint = endpoint
            self.parameters = parameters
        }
    }

    /// Finds the endpoint for a request. A GET endpoint also serves HEAD, and the HTTP layer omits the body.
    func route(
        _ method: HTTPRequest.Method, path parts: [String], inClear: Bool
    ) throws(Problem) -> Route {
        // Literal paths take precedence: `/1.0/tokens/verify` does not refer to a token named "verify".
        var matches =
            literal[parts.map(PathPattern.Segment.literal)]
            ?? endpoints.compactMap { endpoint in
                endpoint.path.match(parts).map { Route(endpoint: endpoint, parameters: $0) }
            }
        if inClear { matches.removeAll { !$0.endpoint.document.availability.contains(.inPlaintext) } }
        let wanted = method == .head ? .get : method
        if let route = matches.first(where: { $0.endpoint.method == wanted }) { return route }
        if matches.isEmpty { throw unknownRoute(parts, inClear: inClear) }
        var allow = matches.map(\.endpoint.method.rawValue)
        if allow.contains("GET") { allow.append("HEAD") }
        throw .methodNotAllowed(allow.sorted())
    }

    /// Under `/1.0`, older clients recognize an unknown route by its message, so only other paths get a hint.
    private func unknownRoute(_ parts: [String], inClear: Bool) -> Problem {
        var problem: Problem = .unknownRoute
        guard !inClear, let first: String = parts.first, first != "1.0" else { return problem }
        let isGuess: Bool =
            ["api", "v1", "v1.0", "v2", "1"].contains(first)
            || literal[["1.0", first].map(PathPattern.Segment.literal)] != nil
        if isGuess { problem.message += "; the API is under /1.0, as in /1.0/tokens, and /openapi.json describes it" }
        return problem
    }
}
