extension CredenceClient {
    /// Verifies a token, runs `body`, and cancels it when the token stops being valid.
    ///
    /// Use it for anything that outlives a request, such as a WebSocket. The client verifies the token again about
    /// once a second, and concurrent calls with the same arguments share that check. After a revocation, `body` is
    /// cancelled within the cluster's staleness bound, even if no member is reachable. It must stop when it is cancelled.
    ///
    /// For the parameters, see ``verify(_:audience:scopes:claims:)``.
    ///
    /// - Throws: A ``Rejection`` if the token is rejected, at the start or later. A ``CredenceError`` with the code
    ///   ``CredenceError/Code/unavailable`` if no member confirms the token in time. Otherwise, the error of `body`.
    public func whileValid<Value: Sendable>(
        _ token: String, audience: String?, scopes: [String] = [], claims: [String] = [],
        _ body: @escaping @Sendable (Caller) async throws -> Value
    ) async throws -> Value {
        try await watch(VerificationQuery(token, audience: audience, scopes: scopes, claims: claims), body)
    }

    /// The same as ``whileValid(_:audience:scopes:claims:_:)``, but the token must also be able to use a project.
    public func whileValid<Value: Sendable>(
        _ token: String, audience: String?, project: String, scopes: [String] = [], claims: [String] = [],
        _ body: @escaping @Sendable (Caller) async throws -> Value
    ) async throws -> Value {
        let query = try VerificationQuery(token, audience: audience, project: project, scopes: scopes, claims: claims)
        return try await watch(query, body)
    }

    private func watch<Value: Sendable>(
        _ query: VerificationQuery, _ body: @escaping @Sendable (Caller) async throws -> Value
    ) async throws -> Value {
        let check: StreamWatcher.Check = { try await self.decide(query, validBeyond: $0, deadline: $1) }
        return try await watcher.run(query, check: check, body)
    }

    /// The same as ``whileValid(_:audience:scopes:claims:_:)``, for a body that does not need the caller.
    public func whileValid<Value: Sendable>(
        _ token: String, audience: String?, scopes: [String] = [], _ body: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await whileValid(token, audience: audience, scopes: scopes, claims: []) { _ in try await body() }
    }
}
