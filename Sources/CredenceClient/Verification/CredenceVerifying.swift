/// Verifies tokens. Depend on this protocol instead of ``CredenceClient`` to test an application without a cluster.
///
/// A test double needs only the method `verify`.
public protocol CredenceVerifying: Sendable {
    /// Decides whether a token is valid, or throws a ``CredenceError`` if that is unknown.
    func verify(
        _ token: String, audience: String?, scopes: [String], claims: [String]
    ) async throws -> CredenceClient.Verification

    /// Runs `body`, and cancels it when the token stops being valid.
    func whileValid<Value: Sendable>(
        _ token: String, audience: String?, scopes: [String], claims: [String],
        _ body: @escaping @Sendable (CredenceClient.Caller) async throws -> Value
    ) async throws -> Value
}

extension CredenceVerifying {
    /// Calls `verify` several times a second, and relies on each acceptance for one second.
    ///
    /// A type that wraps a ``CredenceClient`` should forward this method, because only the client knows how long its
    /// members allow it to rely on an acceptance.
    public func whileValid<Value: Sendable>(
        _ token: String, audience: String?, scopes: [String], claims: [String],
        _ body: @escaping @Sendable (CredenceClient.Caller) async throws -> Value
    ) async throws -> Value {
        let query = try VerificationQuery(token, audience: audience, scopes: scopes, claims: claims)
        return try await poll(query, body) {
            try await self.verify(token, audience: audience, scopes: scopes, claims: claims)
        }
    }

    func poll<Value: Sendable>(
        _ query: VerificationQuery, _ body: @escaping @Sendable (CredenceClient.Caller) async throws -> Value,
        verify: @escaping @Sendable () async throws -> CredenceClient.Verification
    ) async throws -> Value {
        let timing = SystemTiming()
        let check: StreamWatcher.Check = { _, _ in
            let start: Duration = timing.now
            return Decision(try await verify(), validUntil: start + Decision.boundMin)
        }
        return try await StreamWatcher(timing: timing).run(query, check: check, body)
    }
}

extension CredenceClient: CredenceVerifying {}
