public import HTTPTypes

#if canImport(FoundationEssentials)
    public import FoundationEssentials
#else
    public import Foundation
#endif

extension CredenceClient {
    /// A member's decision about a token. If no member can decide, the client throws instead.
    ///
    /// This enumeration will never have other cases, so you can switch over it without a default.
    public enum Verification: Sendable, Hashable {
        /// The token is valid, and has the required audience, scopes and project.
        case accepted(Caller)
        /// The token is invalid, or lacks the required audience, scope or project.
        case rejected(Rejection)
    }

    /// Why a token was rejected, and how a service should respond (RFC 6750).
    public struct Rejection: Sendable, Hashable {
        /// The cause of a rejection. Later versions may add reasons.
        public struct Reason: RawRepresentable, Sendable, Hashable, CustomStringConvertible {
            /// The reason's name in the HTTP API.
            public let rawValue: String

            /// Creates a reason from its name in the HTTP API.
            public init(rawValue: String) { self.rawValue = rawValue }

            /// The reason's name in the HTTP API.
            public var description: String { rawValue }

            /// The request has no bearer token. The client decides this without asking a member.
            public static let missingToken = Reason(rawValue: "missing_token")
            /// The token is neither a well-formed JWT nor a well-formed API key.
            public static let malformed = Reason(rawValue: "malformed")
            /// The token's signing algorithm is missing or unknown.
            public static let unsupportedAlgorithm = Reason(rawValue: "unsupported_algorithm")
            /// The token has expired.
            public static let expired = Reason(rawValue: "expired")
            /// The token is not valid yet.
            public static let notYetValid = Reason(rawValue: "not_yet_valid")
            /// The token is invalid for a reason that members do not disclose, such as a revocation or a bad signature.
            public static let invalidToken = Reason(rawValue: "invalid_token")
            /// The token is valid, but its subject is suspended.
            public static let subjectSuspended = Reason(rawValue: "subject_suspended")
            /// The API key is valid, but it is disabled.
            public static let keyDisabled = Reason(rawValue: "key_disabled")
            /// The token does not have the required audience.
            public static let audienceMismatch = Reason(rawValue: "audience_mismatch")
            /// The token lacks a required scope.
            public static let insufficientScope = Reason(rawValue: "insufficient_scope")
            /// The token cannot use the required project.
            public static let projectMismatch = Reason(rawValue: "project_mismatch")
        }

        /// The cause of the rejection.
        public let reason: Reason

        /// The status for the service's response: 403 for a missing audience, scope or project, and otherwise 401.
        public let status: HTTPResponse.Status

        private let requiredScopes: [String]

        /// Creates a rejection, for example in an application's own test double.
        public init(_ reason: Reason, requiredScopes: [String] = []) {
            let isForbidden: Bool = [.audienceMismatch, .insufficientScope, .projectMismatch].contains(reason)
            self.init(reason, status: isForbidden ? .forbidden : .unauthorized, requiredScopes: requiredScopes)
        }

        init(_ reason: Reason, status: HTTPResponse.Status, requiredScopes: [String]) {
            self.reason = reason
            self.status = status
            self.requiredScopes = reason == .insufficientScope ? requiredScopes : []
        }

        /// The value of the `WWW-Authenticate` header for the service's response.
        public var challenge: String {
            let error: String =
                "Bearer error=" + Self.quoted(status == .forbidden ? "insufficient_scope" : "invalid_token")
            return switch reason {
            case .missingToken: "Bearer"
            case .invalidToken: error
            case .insufficientScope: "\(error), scope=\(Self.quoted(requiredScopes.joined(separator: " ")))"
            default: "\(error), error_description=\(Self.quoted(reason.rawValue))"
            }
        }

        /// RFC 6750 allows printable ASCII in these values, except for the quote and the backslash.
        private static func quoted(_ text: String) -> String {
            let allowed: [UInt8] = text.utf8.filter { (0x20...0x7E).contains($0) && !#""\"#.utf8.contains($0) }
            return "\"\(String(decoding: allowed, as: UTF8.self))\""
        }
    }
}

extension CredenceClient.Rejection: LocalizedError {
    /// The reason as a sentence. `whileValid` throws a rejection as an error.
    public var errorDescription: String? { "the token was rejected: \(reason)" }
}
