import Bodies
import HTTPTypes
import JOSE

/// An OAuth error response (RFC 6749 §5.2). The code is machine-readable, and the description is human-readable.
struct OAuthError: Error, Equatable {
    enum Code: String {
        case invalidRequest = "invalid_request"
        case invalidClient = "invalid_client"
        case invalidGrant = "invalid_grant"
        case invalidScope = "invalid_scope"
        /// RFC 8707 §2.
        case invalidTarget = "invalid_target"
        case unsupportedResponseType = "unsupported_response_type"
        case unsupportedGrantType = "unsupported_grant_type"
        case temporarilyUnavailable = "temporarily_unavailable"
        case serverError = "server_error"
        /// RFC 6750 §3.1, for callers that authenticate with a token.
        case invalidToken = "invalid_token"
        case insufficientScope = "insufficient_scope"
    }

    let code: Code
    let description: String
    /// For `invalid_client`: the authentication scheme with which to retry.
    let challenge: BearerChallenge
    /// For the member's log only.
    var detail: String?
    /// True if the request has had no effect, and a state that this member has not applied yet may grant it.
    var mayBeOutdated: Bool = false

    init(_ code: Code, _ description: String, challenge: BearerChallenge = .missing) {
        self.code = code
        self.description = description
        self.challenge = challenge
    }

    static let wrongSecret = OAuthError(.invalidClient, "invalid client id or secret", challenge: .wrongSecret)

    static let assertionUsed = OAuthError(
        .invalidClient,
        "client_assertion was already used or is revoked; sign a new one with a unique jti for each request")

    var json: JSON {
        Body<OAuthErrorFields> {
            $0.error = code.rawValue
            $0.errorDescription = description
        }.json
    }

    var answer: Answer {
        let status: HTTPResponse.Status =
            switch code {
            case .invalidClient: .unauthorized
            case .temporarilyUnavailable: .serviceUnavailable
            default: .badRequest
            }
        var answer = Answer.json(json, status: status)
            .with(.cacheControl, "no-store")
        answer.detail = detail
        return switch code {
        case .invalidClient: answer.with(.wwwAuthenticate, challenge.text)
        case .temporarilyUnavailable: answer.with(.retryAfter, "1")
        default: answer
        }
    }
}

extension OAuthError {
    /// Converts an error that was raised outside the OAuth handling.
    init(_ problem: Problem) {
        let code: Code =
            switch problem.challenge {
            case .missing, .wrongSecret: .invalidClient
            case .invalidToken: .invalidToken
            case .insufficientScope, .forbidden: .insufficientScope
            case nil where problem.status == .forbidden: .insufficientScope
            case nil where problem.status == .serviceUnavailable || problem.status == .tooManyRequests:
                .temporarilyUnavailable
            case nil where problem.status.code >= 500: .serverError
            case nil: .invalidRequest
            }
        self.init(code, problem.message)
    }
}
