import Bodies
import Cluster
import EventLoop
import JOSE
import Tokens
import TrustStore

/// Kubernetes asks whether a bearer token is good (TokenReview of authentication.k8s.io, webhook token authentication).
enum TokenReviewEndpoint {
    static let all: [Endpoint] = [
        .postPlain("/kubernetes/tokenreview", document, reading: TokenReviewRequestFields.self) { (exchange, review) throws(Problem) in
            try exchange.limitStrangers()
            guard !exchange.query.isGiven("project") else { throw .badRequest("a TokenReview cannot require a project") }
            return try answer(exchange, review)
        }
    ]

    private static let document = EndpointDocument(
        id: "reviewToken", tag: .verification, access: .open, availability: [.whileJoining, .onVerifier], result: TokenReviewFields.schema,
        summary: "Review a token for Kubernetes. Accepts a TokenReview of authentication.k8s.io/v1 or v1beta1, and responds in the same version",
        unknownMembers: .ignored, statuses: [200, 429, 503])

    private static func answer(_ exchange: Exchange, _ review: Body<TokenReviewRequestFields>) throws(Problem) -> Answer {
        var expectation = Expectation.ofService(audience: review.spec.audiences.isEmpty ? nil : Audiences.any)
        // Version 0.8.0 rejects a token for another service here too, but by the rule of the API.
        if expectation.audience == .unnamed, !exchange.state.supports(.namedAccess) { expectation.audience = .api }
        let verdict = exchange.member.verify(
            Array(review.spec.token.utf8).span, in: exchange.view, expecting: expectation, cache: exchange.workspace.value.signatures)
        switch verdict {
        case .rejected(let reason, _) where reason.isOfMember: throw Problem(ofMember: reason)
        case .rejected(let reason, _): return refusal(review, reason)
        case .accepted(let token):
            let trusted: [String] = exchange.view.tokens.trustedAudiences(of: token)
            let audiences = review.spec.audiences.filter { wanted in trusted.contains { $0.hasSameBytes(as: wanted) } }
            guard review.spec.audiences.isEmpty || !audiences.isEmpty else {
                guard token.hasFixedAudiences || exchange.member.freshness(of: exchange.view).isFresh else { throw .memberStale }
                return refusal(review, .audienceMismatch)
            }
            let answer = reply(review, token, audiences: audiences).valid(for: exchange.validity(of: token))
            return StalenessWarning(exchange.member.freshness(of: exchange.view)).map { answer.with(.warning, $0.value) } ?? answer
        }
    }

    /// Without `error`, which the API server takes for a failure of this member. The log has the reason.
    private static func refusal(_ review: Body<TokenReviewRequestFields>, _ reason: RejectionReason) -> Answer {
        var answer = reply(review, status: Body { $0.authenticated = false })
        answer.detail = reason.rawValue
        return answer
    }

    /// Names carry a prefix, so that no subject or scope of ours can pass for one that Kubernetes gives meaning to, such as
    /// `system:masters`.
    private static func reply(_ review: Body<TokenReviewRequestFields>, _ token: VerifiedToken, audiences: [String]) -> Answer {
        var status = Body<TokenReviewStatusFields>()
        status.authenticated = true
        status.user = Body {
            ($0.username, $0.uid) = ("credence:" + token.subject, token.subject)
            $0.groups = token.scopes.names.map { "credence:" + $0 }
            $0.extra = ["authentication.kubernetes.io/credential-id": .strings(["JTI=" + token.tokenID])]
        }
        status.audiences = audiences.unlessEmpty
        return reply(review, status: status)
    }

    private static func reply(_ review: Body<TokenReviewRequestFields>, status: Body<TokenReviewStatusFields>) -> Answer {
        let version = review.apiVersion ?? TokenReviewRequestFields.versions[0]
        return .json(Body<TokenReviewFields> { ($0.apiVersion, $0.kind, $0.status) = (version, "TokenReview", status) }.json)
    }
}
