/// Adds the client's credentials to requests under `/1.0`.
struct ManagementAPI: Sendable {
    private let failover: Failover
    private let fixedToken: Secret?
    private let tokenSource: CredenceClient.TokenSource?

    init(failover: Failover, credentials: CredenceClient.Credentials) throws {
        self.failover = failover
        switch credentials.kind {
        case .connection:
            fixedToken = nil
            tokenSource = nil
        case .token(let token):
            guard token.fitsInHeader else {
                throw CredenceError(
                    .invalidConfiguration, "the bearer token is empty, too long, or contains a space or a line break")
            }
            fixedToken = token
            tokenSource = nil
        case .client(let id, let secret, let scopes, let audiences):
            fixedToken = nil
            tokenSource = try CredenceClient.TokenSource(
                failover: failover, clientID: id, secret: secret, scopes: scopes, audiences: audiences)
        }
    }

    func send<Value>(_ request: MemberRequest, read: (MemberResponse) throws -> Value) async throws -> Value {
        let deadline: Duration = failover.timing.now + failover.configuration.timeout
        guard let tokenSource else { return try await send(request, with: fixedToken, deadline: deadline, read: read) }
        let token = try await Secret(tokenSource.token())
        do {
            return try await send(request, with: token, deadline: deadline, read: read)
        } catch let error as CredenceError where error.code == .unauthenticated {
            // The token was revoked, or its signing key was retired. A new token may work.
            tokenSource.discard(token.value)
            if error.isOutcomeUnknown { throw error }
            return try await send(
                request, with: replacement(from: tokenSource, by: deadline), deadline: deadline, read: read)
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
