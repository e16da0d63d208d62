public import HTTPTypes

extension CredenceClient {
    /// A member returns at most 32 claims, and the client always requests `exp`.
    static let claimsMax = 31

    /// Asks a member whether a token or an API key is valid.
    ///
    /// A revocation takes effect on the next call, unless you enable the cache with ``Configuration/cacheCapacity``.
    ///
    /// - Parameters:
    ///   - token: The token, without the `Bearer` prefix.
    ///   - audience: The audience of your service. Nil rejects every token for a service, and `"**"` accepts any audience.
    ///   - scopes: The scopes that the token must have.
    ///   - claims: The names of up to 31 claims to return in ``Caller/claims``.
    /// - Throws: ``CredenceError`` with the code ``CredenceError/Code/unavailable`` if no member can decide. The token
    ///   may be valid, so respond with 503 and not with 401.
    public func verify(
        _ token: String, audience: String?, scopes: [String] = [], claims: [String] = []
    ) async throws -> Verification {
        try await verify(VerificationQuery(token, audience: audience, scopes: scopes, claims: claims))
    }

    /// The same as ``verify(_:audience:scopes:claims:)``, but the token must also be able to use a project.
    ///
    /// It must have that project, or come from an unrestricted certificate.
    public func verify(
        _ token: String, audience: String?, project: String, scopes: [String] = [], claims: [String] = []
    ) async throws -> Verification {
        try await verify(VerificationQuery(token, audience: audience, project: project, scopes: scopes, claims: claims))
    }

    private func verify(_ query: VerificationQuery) async throws -> Verification {
        guard let cache else { return try await decide(query).verification }
        // A change that ends during the request must invalidate the result too, so the count is read first.
        let changeCount: UInt64 = failover.changeCount
        if let caller = cache.caller(for: query, changeCount: changeCount, now: failover.timing.now) {
            return .accepted(caller)
        }
        let decision: Decision = try await decide(query)
        cache.store(decision, for: query, changeCount: changeCount)
        return decision.verification
    }

    /// Asks the members. An acceptance by a stale member is returned only if no fresh member responds.
    ///
    /// - Parameter wanted: The other members are also asked if an acceptance is not valid beyond this time.
    func decide(
        _ query: VerificationQuery, validBeyond wanted: Duration? = nil, deadline: Duration? = nil
    ) async throws -> Decision {
        // A token that cannot be sent in a header is rejected without a request.
        guard query.token.fitsInHeader else {
            return Decision(.rejected(Rejection(query.token.value.isEmpty ? .missingToken : .malformed)))
        }
        return try await failover.send(
            query.request, deadline: deadline, shortfall: { $0.shortfall(validBeyond: wanted) },
            read: { try Decision($0, to: query) })
    }

    /// Verifies the bearer token in the `Authorization` header of a request that your service received.
    ///
    /// No other header is sent to the member. For the parameters and errors, see
    /// ``verify(_:audience:scopes:claims:)``.
    public func verify(
        headers: HTTPFields, audience: String?, scopes: [String] = [], claims: [String] = []
    ) async throws -> Verification {
        guard let token = Self.bearerToken(in: headers) else { return .rejected(Rejection(.malformed)) }
        return try await verify(token, audience: audience, scopes: scopes, claims: claims)
    }

    /// The same as ``verify(headers:audience:scopes:claims:)``, but the token must also be able to use a project.
    public func verify(
        headers: HTTPFields, audience: String?, project: String, scopes: [String] = [], claims: [String] = []
    ) async throws -> Verification {
        guard let token = Self.bearerToken(in: headers) else { return .rejected(Rejection(.malformed)) }
        return try await verify(token, audience: audience, project: project, scopes: scopes, claims: claims)
    }

    /// Returns an empty string if there is no bearer token, and nil if there are several `Authorization` headers.
    package static func bearerToken(in headers: HTTPFields) -> String? {
        let values: [String] = headers[values: .authorization]
        // With two headers, other code in the service might read the one that was not verified.
        guard values.count <= 1 else { return nil }
        let scheme: String = "bearer "
        let value: String = values.first ?? ""
        let isBearer: Bool = value.prefix(scheme.count).lowercased() == scheme
        return isBearer ? String(value.dropFirst(scheme.count).drop { $0 == " " }) : ""
    }

    /// Throws the error that every verification with these requirements would throw.
    package static func checkRequirements(audience: String?, project: String?, scopes: [String], claims: [String])
        throws
    {
        _ = try VerificationQuery("", audience: audience, project: project, scopes: scopes, claims: claims)
    }
}
