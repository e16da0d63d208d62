import HTTPTypes

/// Every route this server has. The OpenAPI document is made from it, so the two cannot disagree.
struct EndpointTable: Sendable {
    let endpoints: [Endpoint]
    /// Those without parameters, by their path.
    private let literal: [[PathPattern.Segment]: [Endpoint]]

    private init(endpoints: [Endpoint]) {
        self.endpoints = endpoints
        literal = Dictionary(grouping: endpoints.filter(\.path.parameterNames.isEmpty), by: \.path.segments)
    }

    static let all = EndpointTable(
        endpoints: [
            ServerEndpoints.all,
            TokenEndpoints.all,
            RevocationEndpoints.all,
            AccessEndpoints.all,
            AuditEndpoints.all,
            SnapshotEndpoints.all,
            EventEndpoint.all,
            KeyEndpoints.all,
            KeyImportEndpoints.all,
            ClusterEndpoints.all,
            MemberEndpoints.all,
            ServerCertificateEndpoints.all,
            DataKeyEndpoints.all,
            ClusterTimeEndpoint.all,
            ClusterAuthorityEndpoints.all,
            SettingEndpoints.all,
            OperationEndpoints.all,
            CertificateEndpoints.all,
            CertificateExplainEndpoint.all,
            AuthorityEndpoints.all,
            IssuerEndpoints.all,
            BackChannelLogout.all,
            IssuingEndpoints.all,
            ClientEndpoints.all,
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
            ConsoleSignIn.all, ConsoleProviderSignIn.all,
        ].flatMap(\.self))

    struct Route: Sendable {
        let endpoint: Endpoint
        let parameters: [String: String]
    }

    /// Which endpoint serves a request. HEAD is served by GET; the HTTP layer leaves the body out.
    func route(
        _ method: HTTPRequest.Method, path parts: [String], inClear: Bool
    ) throws(Problem) -> Route {
        // `/1.0/tokens/verify` is itself, not the token called "verify".
        let candidates = literal[parts.map(PathPattern.Segment.literal)] ?? endpoints
        let matches = candidates.compactMap { endpoint -> Route? in
            guard endpoint.isServedInClear || !inClear, let parameters = endpoint.path.match(parts) else { return nil }
            return Route(endpoint: endpoint, parameters: parameters)
        }
        let wanted = method == .head ? .get : method
        if let route = matches.first(where: { $0.endpoint.method == wanted }) { return route }
        if matches.isEmpty { throw .notFound() }
        var allow = matches.map(\.endpoint.method.rawValue)
        if allow.contains("GET") { allow.append("HEAD") }
        throw .methodNotAllowed(allow.sorted())
    }
}
