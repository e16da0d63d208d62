import HTTPTypes

/// The result of a verification, and how long the client may rely on it.
struct Decision: Sendable {
    /// The range of the staleness bound, which is the setting `max_staleness_milliseconds`.
    static let boundMin: Duration = .seconds(1)
    static let boundMax: Duration = .seconds(600)

    let verification: CredenceClient.Verification
    /// The end of an acceptance on the client's clock. It is counted from the moment at which the request was sent.
    let validUntil: Duration
    /// True if the member stated the time itself, which then also accounts for the token's expiry.
    let isCacheable: Bool

    init(_ verification: CredenceClient.Verification, validUntil: Duration = .zero, isCacheable: Bool = false) {
        self.verification = verification
        self.validUntil = validUntil
        self.isCacheable = isCacheable
    }

    /// Throws `MemberResponse.Unusable` unless the response is an acceptance or a final rejection.
    init(_ response: MemberResponse, to query: VerificationQuery) throws {
        typealias Rejection = CredenceClient.Rejection
        let fields: HTTPFields = response.fields
        let reason: Rejection.Reason? = fields[.credenceReason].map(Rejection.Reason.init)
        switch response.status {
        case .ok:
            let caller = try CredenceClient.Caller(fields, requestedClaims: query.claims)
            let validity: Duration = caller.isFromStaleMember ? .zero : Self.validity(in: fields)
            self.init(
                .accepted(caller), validUntil: response.requestedAt + validity,
                isCacheable: validity > .zero && fields.contains(.credenceValidFor))
        case .unauthorized where fields.contains(.credenceStale), .forbidden where fields.contains(.credenceStale):
            throw MemberResponse.Unusable(description: "the member rejected the token, but its state is stale")
        case .unauthorized:
            self.init(.rejected(Rejection(reason ?? .invalidToken, status: .unauthorized, requiredScopes: [])))
        case .forbidden:
            self.init(
                .rejected(Rejection(reason ?? .insufficientScope, status: .forbidden, requiredScopes: query.scopes)))
        default:
            throw MemberResponse.Unusable(description: response.message)
        }
    }

    /// Returns nil if the decision is final. Otherwise a member with a newer state may do better, and the result ranks
    /// this acceptance among the others. It is the validity that is missing until `wanted`, or the worst value for a
    /// stale member.
    func shortfall(validBeyond wanted: Duration?) -> Duration? {
        guard case .accepted(let caller) = verification else { return nil }
        if let wanted, validUntil <= wanted { return wanted - validUntil }
        return caller.isFromStaleMember ? Self.boundMax : nil
    }

    /// How long the client may rely on an acceptance. It is zero if the headers are missing or malformed.
    static func validity(in fields: HTTPFields) -> Duration {
        min(fields[.credenceValidFor].flatMap(milliseconds) ?? .zero, boundMax)
    }

    private static func milliseconds(_ text: String) -> Duration? {
        guard text.utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }) else { return nil }
        return UInt32(text).map { .milliseconds($0) }
    }
}
