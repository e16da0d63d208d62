public import HTTPTypes

extension CredenceClient {
    /// A member returns at most 32 claims, and the client always requests `exp`.
    static let claimsMax = 31

    /// Asks a member whether a token is valid. Results are never cached, so a revocation takes effect on the next call.
    ///
    /// - Parameters:
    ///   - token: The token, without the `Bearer` prefix.
    ///   - audience: The audience of your service. Pass nil to accept tokens that were issued for any service.
    ///   - scopes: The scopes that the token must have.
    ///   - claims: The names of up to 31 claims to return in ``Caller/claims``.
    /// - Throws: ``CredenceError`` with the code ``CredenceError/Code/unavailable`` if no member can decide. The token
    ///   may be valid, so respond with 503 and not with 401.
    public func verify(
        _ token: String, audience: String?, scopes: [String] = [], claims: [String] = []
    ) async throws -> Verification {
        guard audience != "" else { throw CredenceError(.invalidRequest, "the audience must not be empty") }
        guard claims.count <= Self.claimsMax else {
            throw CredenceError(.invalidRequest, "at most \(Self.claimsMax) claims can be requested")
        }
        var request = MemberRequest(
            .verification, .get, "/auth/verify",
            query: [
                ("audience", audience), ("scope", try MemberRequest.list(scopes, of: "scopes")),
                ("claims", try MemberRequest.list(["exp"] + claims, of: "claims")),
            ])
        guard Secret(token).fitsInHeader else {
            return .rejected(Rejection(token.isEmpty ? .missingToken : .malformed))
        }
        request.setBearerToken(Secret(token))
        return try await failover.send(request) { response in
            let reason: Rejection.Reason? = response.fields[.credenceReason].map(Rejection.Reason.init)
            switch response.status {
            case .ok:
                return .accepted(try Caller(response.fields, requestedClaims: claims))
            case .unauthorized where response.fields.contains(.credenceStale),
                .forbidden where response.fields.contains(.credenceStale):
                throw MemberResponse.Unusable(description: "the member rejected the token, but its state is stale")
            case .unauthorized:
                return .rejected(Rejection(reason ?? .invalidToken, status: .unauthorized, requiredScopes: []))
            case .forbidden:
                return .rejected(Rejection(reason ?? .insufficientScope, status: .forbidden, requiredScopes: scopes))
            default:
                // A member from before 0.3.0 responds with 400, because it does not know the claims parameter.
                throw MemberResponse.Unusable(description: response.message)
            }
        }
    }

    /// Verifies the bearer token in the `Authorization` header of a request that your service received.
    ///
    /// No other header is sent to the member. For the parameters and errors, see
    /// ``verify(_:audience:scopes:claims:)``.
    public func verify(
        headers: HTTPFields, audience: String?, scopes: [String] = [], claims: [String] = []
    ) async throws -> Verification {
        let values: [String] = headers[values: .authorization]
        // With two headers, other code in the service might read the one that was not verified.
        guard values.count <= 1 else { return .rejected(Rejection(.malformed)) }
        let scheme: String = "bearer "
        let value: String = values.first ?? ""
        let isBearer: Bool = value.prefix(scheme.count).lowercased() == scheme
        let token: String = isBearer ? String(value.dropFirst(scheme.count).drop { $0 == " " }) : ""
        return try await verify(token, audience: audience, scopes: scopes, claims: claims)
    }
}
