import Cluster
import EventLoop
import JOSE
import Tokens
import TrustStore

/// Kubernetes asks whether a bearer token is good (TokenReview of authentication.k8s.io, webhook token authentication).
enum TokenReviewEndpoint {
    static let all: [Endpoint] = [
        .postPlain("/kubernetes/tokenreview", document, reading: TokenReview.init) { (exchange, review) throws(Problem) in
            try exchange.limitStrangers()
            return try answer(exchange, review)
        }
    ]

    private static let document = EndpointDocument(
        id: "reviewToken", tag: .verification, result: schema,
        summary: "Review a token for Kubernetes. Accepts a TokenReview of authentication.k8s.io/v1 or v1beta1, and responds in the same version",
        body: [.required("spec", .object, "Contains token and, optionally, audiences. If audiences is set, the token must have one of them.")],
        unknownMembers: .ignored, statuses: [200, 429, 503])

    private static func answer(_ exchange: Exchange, _ review: TokenReview) throws(Problem) -> Answer {
        var expectation = Expectation()
        // Kubernetes' own audience is not known here; a token for another service is not for it.
        if review.audiences.isEmpty, let issuer = exchange.state.cluster?.issuer { expectation.audience = .namedIfAny(issuer) }
        let verdict = exchange.member.verify(
            review.token.span, in: exchange.view, expecting: expectation, cache: exchange.workspace.value.signatures)
        switch verdict {
        case .rejected(let reason, _) where reason.isOfMember: throw Problem(ofMember: reason)
        case .rejected(let reason, _): return refusal(review, reason)
        case .accepted(let token):
            let audiences = review.audiences.filter { wanted in token.audiences?.contains { $0.hasSameBytes(as: wanted) } ?? false }
            guard review.audiences.isEmpty || !audiences.isEmpty else {
                return refusal(review, .audienceMismatch)
            }
            let answer = reply(review, token, audiences: audiences)
            return StalenessWarning(exchange.member.freshness(of: exchange.view)).map { answer.with(.warning, $0.value) } ?? answer
        }
    }

    /// Without `error`, which the API server takes for a failure of this member. The log has the reason.
    private static func refusal(_ review: TokenReview, _ reason: RejectionReason) -> Answer {
        var answer = reply(review, status: ["authenticated": false])
        answer.detail = reason.rawValue
        return answer
    }

    private static let userSchema: Schema = .component(
        "TokenReviewUser", "The Kubernetes user of a valid token.",
        [
            .required("username", .string), .required("uid", .string), .required("groups", .strings),
            .required("extra", .map(.strings)),
        ])

    private static let statusSchema: Schema = .component(
        "TokenReviewStatus", "The result of a TokenReview.",
        [
            .required("authenticated", .boolean),
            .optional("user", userSchema),
            .optional("audiences", .strings),
        ])

    private static let schema: Schema = .component(
        "TokenReview", "A TokenReview of authentication.k8s.io.",
        [
            .required("apiVersion", .string), .required("kind", .string),
            .required("status", statusSchema),
        ])

    /// Names carry a prefix, so that no subject or scope of ours can pass for one that Kubernetes gives meaning to, such as
    /// `system:masters`.
    private static func reply(_ review: TokenReview, _ token: VerifiedToken, audiences: [String]) -> Answer {
        var status: JSONObject = [
            "authenticated": true,
            "user": [
                "username": .string("credence:" + token.subject), "uid": .string(token.subject),
                "groups": .strings(token.scopes.names.map { "credence:" + $0 }),
                "extra": ["authentication.kubernetes.io/credential-id": .strings(["JTI=" + token.tokenID])],
            ],
        ]
        if !audiences.isEmpty { status["audiences"] = .strings(audiences) }
        return reply(review, status: status)
    }

    private static func reply(_ review: TokenReview, status: JSONObject) -> Answer {
        .json(["apiVersion": .string(review.version), "kind": "TokenReview", "status": .object(status)])
    }
}

/// The part of a TokenReview that is asked.
struct TokenReview {
    /// With the same fields. The API server asks with the second unless told otherwise.
    static let versions = ["authentication.k8s.io/v1", "authentication.k8s.io/v1beta1"]

    /// Of the question, and so of the answer.
    let version: String
    let token: [UInt8]
    let audiences: [String]

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        version = try reader.optionalString("apiVersion") ?? Self.versions[0]
        guard Self.versions.contains(version) else { throw reader.error("apiVersion", "must be \(Self.versions.joined(separator: " or "))") }
        if let kind = try reader.optionalString("kind"), kind != "TokenReview" { throw reader.error("kind", "must be TokenReview") }
        var spec = try JSONObjectReader(try reader.value("spec"), context: "spec")
        token = Array(try spec.string("token", max: 64 * 1024).utf8)
        audiences = try spec.optionalStrings("audiences", max: MintRequest.audiencesCountMax) ?? []
    }
}
