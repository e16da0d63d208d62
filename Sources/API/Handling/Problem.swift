import Bodies
package import HTTPTypes
import JOSE

/// Why a request was not done: what the caller sees, decided once per kind of failure.
package struct Problem: Error, Equatable, Sendable {
    package var status: HTTPResponse.Status
    /// One line that says what to do. Most 503s start with a machine-readable code, such as `no_leader: `.
    package var message: String
    /// Nil if the status says all that a program needs.
    var code: ErrorCode?
    /// For 503 and 429.
    package var retryAfterSeconds: Int?
    /// For 401 and 403 (RFC 6750 §3).
    package var challenge: BearerChallenge?
    /// For 405.
    package var allow: [String] = []
    /// Headers that only this failure has.
    var fields: HTTPFields = [:]
    /// The envelope's `metadata`, for a failure from which a program can recover.
    var metadata: JSON = .null
    /// What the log learns and the caller does not. Never holds a token.
    package var detail: String?
    var credential: RejectedCredential?
    /// The log said so, of its newest state: this member need not catch up to be sure.
    var isNewest = false

    package init(_ status: HTTPResponse.Status, _ message: String) {
        self.status = status
        self.message = message
    }

    static var unknownRoute: Problem { Problem.notFound().with(.unknownRoute) }
    static var unknownMember: Problem { Problem.notFound("Cluster member not found").with(.memberUnknown) }

    func with(_ code: ErrorCode) -> Problem {
        var problem = self
        problem.code = code
        return problem
    }

    static func badRequest(_ message: String) -> Problem { Problem(.badRequest, message) }
    static func notFound(_ message: String = "not found") -> Problem { Problem(.notFound, message) }

    /// - Parameter hint: why, when the name that was given tells.
    static func notFound(_ what: String, _ hint: String?) -> Problem { .notFound("\(what) not found" + (hint.map { "; \($0)" } ?? "")) }

    static func conflict(_ message: String) -> Problem { Problem(.conflict, message) }

    /// A 503 whose message is the code, a colon and the explanation.
    static func unavailable(_ code: ErrorCode, _ explanation: String, retryAfterSeconds: Int = 1) -> Problem {
        unavailable(withoutCode: "\(code.rawValue): \(explanation)", retryAfterSeconds: retryAfterSeconds).with(code)
    }

    static func unavailable(withoutCode message: String, retryAfterSeconds: Int = 1) -> Problem {
        var problem = Problem(.serviceUnavailable, message)
        problem.retryAfterSeconds = retryAfterSeconds
        return problem
    }

    static func tooManyRequests(retryAfterSeconds: Int) -> Problem {
        var problem = Problem(.tooManyRequests, "too many unauthenticated requests; authenticate, or wait before retrying")
        problem.retryAfterSeconds = retryAfterSeconds
        return problem
    }

    static func methodNotAllowed(_ allow: [String]) -> Problem {
        var problem = Problem(.methodNotAllowed, "method not allowed; this path supports only \(allow.joined(separator: ", "))")
        problem.allow = allow
        return problem
    }

    /// The status under `/1.0` is 403 as in Incus; elsewhere `APIHandler` makes it 401.
    static func notAuthorized(_ challenge: BearerChallenge, message: String = "not authorized") -> Problem {
        var problem = Problem(.forbidden, message)
        problem.challenge = challenge
        if case .insufficientScope = challenge { problem.code = .missingScope }
        return problem
    }
}

/// The `WWW-Authenticate` header of RFC 6750 §3.
package enum BearerChallenge: Equatable, Sendable {
    /// No credential came: the scheme alone, no error code (§3.1).
    case missing
    /// A token came and was refused. `hint` is only ever what its sender could have computed.
    case invalidToken(hint: String?)
    /// The id and secret of a client came and are not right (RFC 6749 §5.2).
    case wrongSecret
    case insufficientScope(needed: String)
    /// Whoever sent the request is known, or need not be, and may not do this.
    case forbidden(why: String)

    /// Whether another credential would be another matter.
    var isOfCredential: Bool {
        switch self {
        case .missing, .invalidToken, .wrongSecret: true
        case .insufficientScope, .forbidden: false
        }
    }

    var text: String {
        switch self {
        case .missing: "Bearer"
        case .invalidToken(nil): #"Bearer error="invalid_token""#
        case .invalidToken(let hint?): #"Bearer error="invalid_token", error_description="\#(hint)""#
        case .wrongSecret: #"Basic realm="credence""#
        case .insufficientScope(let needed): #"Bearer error="insufficient_scope", scope="\#(Self.quotable(needed))""#
        case .forbidden(let why): #"Bearer error="insufficient_scope", error_description="\#(Self.describable(why))""#
        }
    }

    /// RFC 6750 §3: as above, with spaces.
    private static func describable(_ text: String) -> String {
        String(decoding: text.utf8.filter { $0 >= 0x20 && $0 < 0x7F && $0 != 0x22 && $0 != 0x5C }, as: UTF8.self)
    }

    /// RFC 6749 §3.3: a scope is visible ASCII without the quote and the backslash.
    private static func quotable(_ scope: String) -> String {
        String(decoding: scope.utf8.filter { $0 > 0x20 && $0 < 0x7F && $0 != 0x22 && $0 != 0x5C }, as: UTF8.self)
    }
}

/// Identifies an authentic token or key in the log line of its rejection.
struct RejectedCredential: Equatable, Sendable {
    let id: String
    let subject: String
}
