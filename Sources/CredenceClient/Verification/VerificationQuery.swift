import HTTPTypes

/// A token and what a service requires of it. Equal queries can share a decision.
struct VerificationQuery: Sendable, Hashable {
    let token: Secret
    let scopes: [String]
    let claims: [String]
    /// The path and the query. It is ASCII, so names that differ only in Unicode normalization are not equal.
    private let target: String

    init(_ token: String, audience: String?, project: String? = nil, scopes: [String], claims: [String]) throws {
        guard audience != "" else { throw CredenceError(.invalidRequest, "the audience must not be empty") }
        guard project != "" else { throw CredenceError(.invalidRequest, "the project must not be empty") }
        guard claims.count <= CredenceClient.claimsMax else {
            throw CredenceError(.invalidRequest, "at most \(CredenceClient.claimsMax) claims can be requested")
        }
        // `exp` is always requested, because `Caller.expiresAt` is read from it.
        let query: [(name: String, value: String?)] = [
            ("audience", audience), ("project", project), ("scope", try MemberRequest.list(scopes, of: "scopes")),
            ("claims", try MemberRequest.list(["exp"] + claims, of: "claims")),
        ]
        self.token = Secret(token)
        self.scopes = scopes
        self.claims = claims
        target = "/auth/verify?" + PercentEncoding.encode(query)
    }

    var request: MemberRequest {
        var request = MemberRequest(.verification, .get, target)
        request.setBearerToken(token)
        return request
    }

    /// Swift considers the Kelvin sign equal to the letter K, so tokens are compared by their bytes.
    static func == (left: VerificationQuery, right: VerificationQuery) -> Bool {
        left.target == right.target && left.token.value.utf8.elementsEqual(right.token.value.utf8)
    }

    func hash(into hasher: inout Hasher) {
        hasher.combine(token)
        hasher.combine(target)
    }
}
