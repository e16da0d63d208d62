/// Verifies tokens, and can require a project. A test double needs only the two methods `verify`.
public protocol CredenceProjectVerifying: CredenceVerifying {
    /// Decides whether a token is valid and can use a project, or throws a ``CredenceError`` if that is unknown.
    func verify(
        _ token: String, audience: String?, project: String, scopes: [String], claims: [String]
    ) async throws -> CredenceClient.Verification

    /// Runs `body`, and cancels it when the token stops being valid or loses the project.
    func whileValid<Value: Sendable>(
        _ token: String, audience: String?, project: String, scopes: [String], claims: [String],
        _ body: @escaping @Sendable (CredenceClient.Caller) async throws -> Value
    ) async throws -> Value
}

extension CredenceProjectVerifying {
    /// Calls `verify` with the project several times a second, and relies on each acceptance for one second.
    public func whileValid<Value: Sendable>(
        _ token: String, audience: String?, project: String, scopes: [String], claims: [String],
        _ body: @escaping @Sendable (CredenceClient.Caller) async throws -> Value
    ) async throws -> Value {
        let query = try VerificationQuery(token, audience: audience, project: project, scopes: scopes, claims: claims)
        return try await poll(query, body) {
            try await self.verify(token, audience: audience, project: project, scopes: scopes, claims: claims)
        }
    }
}

extension CredenceClient: CredenceProjectVerifying {}
