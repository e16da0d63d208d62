/// Adds the client's credentials to requests under `/1.0`.
struct ManagementAPI: Sendable {
    private enum Authentication: Sendable {
        /// The connection identifies the caller, so no token is sent.
        case connection
        case fixedToken(Secret)
        case tokenSource(CredenceClient.TokenSource)
    }

    private let failover: Failover
    private let authentication: Authentication

    init(failover: Failover, credentials: CredenceClient.Credentials) throws {
        self.failover = failover
        switch credentials.kind {
        case .connection:
            authentication = .connection
        case .token(let token):
            guard token.fitsInHeader else {
                throw CredenceError(
                    .invalidConfiguration, "the bearer token is empty, too long, or contains a space or a line break")
            }
            authentication = .fixedToken(token)
        case .client(let id, let secret, let scopes, let audiences):
            let source = try CredenceClient.TokenSource(
                failover: failover, clientID: id, secret: secret, scopes: scopes, audiences: audiences)
            authentication = .tokenSource(source)
        }
    }

    func send<Value>(_ request: MemberRequest, read: (MemberResponse) throws -> Value) async throws -> Value {
        let deadline: Duration = failover.timing.now + failover.configuration.timeout
        switch authentication {
        case .connection: return try await send(request, with: nil, deadline: deadline, read: read)
        case .fixedToken(let token): return try await send(request, with: token, deadline: deadline, read: read)
        case .tokenSource(let source): return try await send(request, using: source, deadline: deadline, read: read)
        }
    }

    /// If the token is rejected, the request is sent once more with a new token, unless it may have been applied.
    private func send<Value>(
        _ request: MemberRequest, using tokenSource: CredenceClient.TokenSource, deadline: Duration,
        read: (MemberResponse) throws -> Value
    ) async throws -> Value {
        let token = try await Secret(tokenSource.token())
        do {
            return try await send(request, with: token, deadline: deadline, read: read)
        } catch let error as CredenceError where error.code == .unauthenticated {
            // The token was revoked, or its signing key was retired. A new token may work.
            tokenSource.discard(token.value)
            if error.isOutcomeUnknown { throw error }
            let newToken: Secret = try await replacement(from: tokenSource, by: deadline)
            return try await send(request, with: newToken, deadline: deadline, read: read)
        }
    }

    private func replacement(from source: CredenceClient.TokenSource, by deadline: Duration) async throws -> Secret {
        do {
            return try await Secret(
                failover.timing.run(within: deadline - failover.timing.now) { try await source.token() })
        } catch is TimedOut {
            throw CredenceError(.unavailable, "the client's token was rejected, and no member issued a new one in time")
        }
    }

    private func send<Value>(
        _ request: MemberRequest, with token: Secret?, deadline: Duration, read: (MemberResponse) throws -> Value
    ) async throws -> Value {
        var request: MemberRequest = request
        if let token { request.setBearerToken(token) }
        return try await failover.send(request, deadline: deadline, read: read)
    }
}
