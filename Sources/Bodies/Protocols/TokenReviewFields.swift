package import JOSE
import Tokens

package struct TokenReviewRequestFields: Fields {
    /// Both have the same fields. The API server uses the second one unless it is configured otherwise.
    package static let versions: [String] = ["authentication.k8s.io/v1", "authentication.k8s.io/v1beta1"]

    package let apiVersion = OptionalField(
        "apiVersion", .values(Self.versions, "must be \(Self.versions.joined(separator: " or "))"), isDocumented: false)
    package let kind = OptionalField("kind", .values(["TokenReview"], "must be TokenReview"), isDocumented: false)
    package let spec = Field(
        "spec", .object(TokenReviewSpecFields.self, unknown: .ignore),
        "Contains token and, optionally, audiences. If audiences is set, the token must have one of them.")

    package init() {}
}

package struct TokenReviewSpecFields: Fields {
    package let token = Field("token", .string(max: RequestLimits.tokenBytesMax))
    package let audiences = Field("audiences", .strings(max: MintRequest.audiencesCountMax), absent: [])

    package init() {}
}

package struct TokenReviewFields: Fields {
    package static let summary: String = "A TokenReview of authentication.k8s.io."

    package let apiVersion = Field("apiVersion", .string)
    package let kind = Field("kind", .string)
    package let status = Field("status", .object(TokenReviewStatusFields.self))

    package init() {}
}

package struct TokenReviewStatusFields: Fields {
    package static let summary: String = "The result of a TokenReview."

    package let authenticated = Field("authenticated", .boolean)
    package let user = OptionalField("user", .object(TokenReviewUserFields.self))
    package let audiences = OptionalField("audiences", .strings)

    package init() {}
}

package struct TokenReviewUserFields: Fields {
    package static let summary: String = "The Kubernetes user of a valid token."

    package let username = Field("username", .string)
    package let uid = Field("uid", .string)
    package let groups = Field("groups", .strings)
    package let extra = Field("extra", .map(.strings))

    package init() {}
}
