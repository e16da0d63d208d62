import HTTPTypes

#if canImport(FoundationEssentials)
    import FoundationEssentials
#else
    import Foundation
#endif

/// A member's response to one attempt.
struct MemberResponse: Sendable {
    /// The response is not final, and another member may do better.
    struct Unusable: Error, CustomStringConvertible {
        let description: String
        /// True if the request was never sent, or if the member reported that it changed nothing.
        var changedNothing = false
        /// True if the member's certificate is not trusted, which a retry does not change.
        var isUntrusted = false
    }

    private struct Envelope<Metadata: Decodable>: Decodable {
        let metadata: Metadata
    }

    /// The error formats of the management API and of OAuth.
    private struct Failure: Decodable {
        let error: String
        let description: String?

        enum CodingKeys: String, CodingKey {
            case error
            case description = "error_description"
        }
    }

    let status: HTTPResponse.Status
    let fields: HTTPFields
    let body: Data
    /// When the attempt started.
    let requestedAt: Duration
    /// True if an earlier attempt of the same call may have applied the change.
    let followsUnknownOutcome: Bool

    /// The status and the member's explanation. It is not redacted yet.
    var message: String {
        guard let failure = try? JSONDecoder().decode(Failure.self, from: body) else { return "HTTP \(status.code)" }
        return "HTTP \(status.code): \(failure.error)" + (failure.description.map { ": \($0)" } ?? "")
    }

    /// Throws `Unusable` unless a member made a decision. A load balancer's 403 is not a decision, for example.
    func requireDecision() throws {
        guard fields.contains(.credenceMember) else {
            throw Unusable(description: "HTTP \(status.code) without a Credence-Member header")
        }
        // A verifier responds with 421 (misdirected) to a request that needs another kind of member.
        let isRetryable: Bool = [.requestTimeout, .misdirectedRequest, .tooManyRequests].contains(status)
        let isFinalKind: Bool = status.kind == .successful || status.kind == .clientError
        if isFinalKind, !isRetryable { return }
        // A 503 means that nothing was changed, unless the leader did not confirm the change in time.
        let isDeclined: Bool = status == .serviceUnavailable && !message.contains("outcome_unknown")
        throw Unusable(description: message, changedNothing: isRetryable || isDeclined)
    }

    /// Throws the member's rejection of the request, if there is one.
    func requireSuccess() throws {
        guard status.kind != .successful else { return }
        // The management API uses 403 for invalid credentials too. The challenge distinguishes the two cases. A 403
        // without a challenge counts as a missing permission.
        let lacksPermission: Bool = fields[.wwwAuthenticate]?.contains("insufficient_scope") ?? true
        let code: CredenceError.Code =
            switch status {
            case .unauthorized: .unauthenticated
            case .forbidden: lacksPermission ? .forbidden : .unauthenticated
            case .notFound: .notFound
            case .conflict, .preconditionFailed: .conflict
            default: .invalidRequest
            }
        throw CredenceError(code, message)
    }

    /// The result of a successful request to the management API.
    func metadata<Value: Decodable>(_ type: Value.Type) throws -> Value {
        try decode(Envelope<Value>.self).metadata
    }

    /// Throws the member's rejection, or else decodes the body. A decoding error can quote the body, which may contain
    /// a new token. It is therefore not passed on.
    func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
        try requireSuccess()
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        // The API has timestamps, and days such as 2026-12-30.
        decoder.dateDecodingStrategy = .custom { decoder in
            let text: String = try decoder.singleValueContainer().decode(String.self)
            return try Date(text.contains("T") ? text : "\(text)T00:00:00Z", strategy: .iso8601)
        }
        guard let value = try? decoder.decode(Value.self, from: body) else {
            throw Unusable(description: "HTTP \(status.code) with a body that this client cannot read")
        }
        return value
    }
}
