import FoundationEssentials
import HTTPTypes
import Synchronization
import Testing

@testable import CredenceClient

/// A scripted transport with a simulated clock. Time advances only when the client pauses or a member is frozen.
final class FakeCluster: CredenceTransport, Timing {
    enum Reply: Sendable {
        case response(HTTPResponse.Status, [String: String] = [:], body: String = "")
        /// A response from a proxy or another server, without `Credence-Member`.
        case foreign(HTTPResponse.Status)
        case failure(String)
        /// No response until the attempt times out.
        case frozen

        static let refused = Reply.failure("connection refused")
        static let stale = Reply.error(.serviceUnavailable, "member_stale: try another member")
        static let identity: [String: String] = [
            "X-Auth-Subject": "alice", "X-Auth-Scopes": "reports", "X-Auth-Method": "cluster", "X-Auth-Token-Id": "t1",
            "X-Auth-Projects": "", "X-Auth-Claims": #"{"exp":1800000000}"#,
        ]
        static let accepted = Reply.response(.ok, identity)
        static let revoked = Reply.result(#"{"id":"r1","effective_everywhere":true}"#, index: 42)

        static let rejected = Reply.response(.unauthorized)
        static let acceptedWhileStale = Reply.acceptance([
            "Warning": #"110 - "member_stale""#, "Credence-Valid-For": "0",
        ])

        static func acceptance(_ fields: [String: String]) -> Reply { .response(.ok, identity.merging(fields) { $1 }) }

        /// An acceptance of a token that does not expire.
        static func valid(for duration: Duration) -> Reply {
            acceptance(["Credence-Valid-For": "\(Int(duration / .milliseconds(1)))", "X-Auth-Claims": "{}"])
        }

        static func result(_ metadata: String, index: Int = 1, _ fields: [String: String] = [:]) -> Reply {
            .response(.ok, fields.merging(["Credence-Index": "\(index)"]) { $1 }, body: #"{"metadata":\#(metadata)}"#)
        }

        static func error(_ status: HTTPResponse.Status, _ message: String, _ fields: [String: String] = [:]) -> Reply {
            .response(status, fields, body: #"{"type":"error","error":"\#(message)"}"#)
        }

        static func grant(_ token: String, seconds: Int = 300) -> Reply {
            .response(.ok, body: #"{"access_token":"\#(token)","token_type":"Bearer","expires_in":\#(seconds)}"#)
        }
    }

    struct Call: Sendable {
        /// The number of earlier calls.
        let number: Int
        let member: String
        let request: HTTPRequest
        let body: String
        let timeLimit: Duration
        let time: Duration

        var line: String { "\(request.method) \(request.path ?? "")" }

        subscript(header: String) -> String? { HTTPField.Name(header).flatMap { request.headerFields[$0] } }
    }

    struct Failure: Error {
        let message: String
    }

    static let members: [String] = ["https://a", "https://b", "https://c"]

    @TaskLocal private static var timeLimit: Duration = .zero

    private let state = Mutex<(now: Duration, calls: [Call])>((.zero, []))
    private let reply: @Sendable (Call) async throws -> Reply

    init(_ reply: @escaping @Sendable (Call) async throws -> Reply) { self.reply = reply }

    /// Gives these replies in order, and repeats the last one.
    convenience init(replies: Reply...) {
        self.init { replies[min($0.number, replies.count - 1)] }
    }

    var calls: [Call] { state.withLock { $0.calls } }
    /// The members that were called, in order, such as "aab".
    var route: String { calls.map(\.member).joined() }
    var now: Duration { state.withLock { $0.now } }

    func client(
        members: [String] = FakeCluster.members, credentials: CredenceClient.Credentials = .connection,
        configuration: CredenceClient.Configuration = .init()
    ) throws -> CredenceClient {
        try CredenceClient(
            members: members, transport: self, credentials: credentials, configuration: configuration, timing: self)
    }

    func advance(by duration: Duration) { state.withLock { $0.now += duration } }

    func pause(for duration: Duration) async throws { advance(by: duration) }

    func run<Value: Sendable>(
        within limit: Duration, _ operation: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await Self.$timeLimit.withValue(limit) { try await operation() }
    }

    func send(
        _ request: HTTPRequest, body: Data?, to member: CredenceClient.Address
    ) async throws -> (HTTPResponse, Data) {
        let call: Call = state.withLock { state in
            let call = Call(
                number: state.calls.count, member: member.socketPath ?? member.authority, request: request,
                body: String(decoding: body ?? Data(), as: UTF8.self), timeLimit: Self.timeLimit, time: state.now)
            state.calls.append(call)
            return call
        }
        switch try await reply(call) {
        case .response(let status, let headers, let body):
            var fields: HTTPFields = [.credenceMember: call.member]
            for (name, value) in headers { fields[try #require(HTTPField.Name(name))] = value }
            return (HTTPResponse(status: status, headerFields: fields), Data(body.utf8))
        case .foreign(let status):
            return (HTTPResponse(status: status), Data())
        case .failure(let message):
            throw Failure(message: message)
        case .frozen:
            advance(by: call.timeLimit)
            throw TimedOut()
        }
    }
}

/// Lets one task wait until another one has reached a certain point.
struct Gate: Sendable {
    private let channel = AsyncStream.makeStream(of: Void.self)

    func open() { channel.continuation.finish() }

    func wait() async throws {
        for await _ in channel.stream {}
        try Task.checkCancellation()
    }
}

/// Returns the `CredenceError` that the operation must throw.
func failure<Value>(
    sourceLocation: SourceLocation = #_sourceLocation, _ operation: () async throws -> Value
) async throws -> CredenceError {
    try await #require(throws: CredenceError.self, sourceLocation: sourceLocation) { _ = try await operation() }
}

extension CredenceClient {
    /// Verifies a token that the test does not care about, and returns the accepted caller.
    func caller(claims: [String] = []) async throws -> Caller? {
        guard case .accepted(let caller) = try await verify("a.b.c", audience: "app", claims: claims) else {
            return nil
        }
        return caller
    }
}
