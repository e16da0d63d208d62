import Bodies
import HTTP
import HTTPTypes

/// Decides whether a request goes to another member after an attempt.
enum RetryRule {
    enum Step: Equatable {
        /// The result of this attempt is the result of the request.
        case finish
        /// The member did not respond, so any member that does is better.
        case tryAnyMember
        /// The member cannot serve the request. Only a healthy member can do better.
        case tryHealthyMember
    }

    /// A second attempt would move the leadership again, or could not authenticate any more.
    private static let unrepeatablePaths: Set<Substring> = ["/1.0/cluster/leader", "/1.0/cluster/rotate-secrets"]

    /// The causes of a 503 that concern one member, or its connection to the leader.
    private static let memberFaults: [ErrorCode] = [
        .busy, .clockUnsure, .halted, .keyUnavailable, .memberStale, .noLeader, .notApplied, .outOfService,
        .outcomeUnknown, .shuttingDown, .stopping, .storageUnavailable,
    ]

    /// Whether an `Idempotency-Key` makes a second attempt harmless. OAuth 2.0 and JSON-RPC do not have the header.
    static func takesIdempotencyKey(_ request: ClientRequest) -> Bool {
        let path: Substring = request.target.prefix { $0 != "?" }
        return request.method != .get && path.hasPrefix("/1.0/") && !unrepeatablePaths.contains(path)
    }

    /// - Parameter isRepeatable: Whether the request may be sent again if the member may have applied it.
    static func step(after result: MemberResult, isRepeatable: Bool) -> Step {
        switch result {
        case .failure(.invalidRequest): .finish
        case .failure(let error): error.isBeforeRequest || isRepeatable ? .tryAnyMember : .finish
        case .success(let response) where Remote.code(of: response) == .otherCluster: .tryAnyMember
        case .success(let response): isRepeatable && isFaultOfMember(response) ? .tryHealthyMember : .finish
        }
    }

    /// Whether the member may have applied the request without saying so.
    static func isUncertain(_ result: MemberResult) -> Bool {
        switch result {
        case .failure(let error): !error.isBeforeRequest
        case .success(let response): Remote.code(of: response) == .outcomeUnknown || isFromProxy(response)
        }
    }

    static func isFaultOfMember(_ code: ErrorCode?) -> Bool { code.map(memberFaults.contains) ?? false }

    private static func isFaultOfMember(_ response: ClientResponse) -> Bool {
        let isUnavailable: Bool = response.status == .serviceUnavailable
        return isUnavailable && isFaultOfMember(Remote.code(of: response)) || isFromProxy(response)
    }

    /// A load balancer responds itself if its member does not.
    private static func isFromProxy(_ response: ClientResponse) -> Bool {
        (502...504).contains(response.status.code) && response.header("Credence-Member") == nil
    }
}
