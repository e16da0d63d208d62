import Cluster
import Dispatch
import EventLoop
import HTTPTypes
import Logging
import Synchronization

@testable import API
@testable import HTTP

/// Sends requests without a valid credential to the handler of a real member, in this process and without a socket.
enum HandlerTarget {
    private static let served: (handler: APIHandler, loop: EventLoop) = waitFor {
        do {
            let logger = Logger(label: "fuzz") { _ in SwiftLogNoOpLogHandler() }
            let options = MemberOptions(
                dataDirectory: Fuzz.setting("CREDENCE_FUZZ_DIRECTORY"), name: "n1", advertise: ["127.0.0.1:8443"],
                encryptsKeystore: false)
            let member: Member = try await Member.start(options, logger: logger) { require(false, "halted: \($0)") }
                .member
            while !member.freshness(of: member.view).isFresh { try await Task.sleep(for: .milliseconds(10)) }
            let loop = try EventLoop(name: "fuzz")
            var settings = APISettings(ownUserID: 4_242)
            settings.strangers = RequestRateLimit.Settings(perSecond: 1_000_000, burst: 1_000_000, sourcesMax: 16)
            return (APIHandler(member: member, loop: loop, settings: settings, logger: logger), loop)
        } catch {
            fatalError("the member did not start: \(error)")
        }
    }

    /// Bytes after a request without framing are its body, so that the fuzzer need not keep a length correct.
    static func request(_ input: [UInt8]) {
        var limits = HTTPLimits()
        limits.opaqueTargetPrefix = ForwardAuth.envoyRoutesPrefix
        var parser = RequestParser(limits: limits)
        var offset: Int = 0
        guard parser.advance(input.span, from: &offset) == .head, parser.advance(input.span, from: &offset) == .complete
        else { return }
        let body: [UInt8] = parser.head.framing == .none ? Array(input[offset...]) : parser.body
        for kind in [ConnectionInfo.Kind.tls(clientCertificate: nil), .clear] {
            let connection = ConnectionInfo(kind: kind, peerAddress: .loopback(port: 50_000))
            let request = IncomingRequest(head: parser.head, body: body, connection: connection, requestStart: .now())
            check(response(to: request), to: request)
        }
    }

    private static func response(to request: IncomingRequest) -> OutgoingResponse {
        let (handler, loop) = served
        return waitFor(on: loop) {
            _ = handler.bodyBytesMax(of: request.head, from: request.connection)
            switch handler.handle(request) {
            case .now(let response): return response
            case .later(let work):
                // A request may ask to wait for a minute. This client disconnects instead.
                let answer = Task(executorPreference: loop) { await work() }
                let disconnect = Task {
                    try await Task.sleep(for: .milliseconds(20))
                    answer.cancel()
                }
                defer { disconnect.cancel() }
                return await answer.value
            }
        }
    }

    private static func check(_ response: OutgoingResponse, to request: IncomingRequest) {
        require(response.status != .internalServerError, "internal error: \(response.body.text)")
        require(response.status.kind != .successful || isOpen(request), "a request without a credential succeeded")
        guard response.content == nil else { return }
        var encoded: [UInt8] = []
        ResponseEncoder.append(response, dateLine: [], isHead: false, closes: false, to: &encoded)
        var limits = HTTPLimits()
        limits.headerBytesMax *= 4
        var parser = ResponseParser(to: .get, limits: limits)
        var offset: Int = 0
        let isWhole: Bool = parser.advance(encoded.span, from: &offset) == .complete && offset == encoded.count
        require(isWhole && parser.body == response.body, "the answer is not exactly one response: \(encoded.text)")
    }

    private static func isOpen(_ request: IncomingRequest) -> Bool {
        if ForwardAuth.isMeant(by: request.head) { return false }
        if SharedDocument.isPreflight(request.head) { return true }
        guard let path: [String] = try? PathSegments(request.head).segments,
            let route = try? EndpointTable.all.route(request.method, path: path, inClear: request.connection.isClear)
        else { return false }
        return route.endpoint.access == .open
    }

    /// libFuzzer calls its target synchronously.
    private static func waitFor<Result: Sendable>(
        on loop: EventLoop? = nil, _ work: @escaping @Sendable () async -> Result
    ) -> Result {
        let result = Mutex<Result?>(nil)
        let done = DispatchSemaphore(value: 0)
        Task(executorPreference: loop) {
            let value: Result = await work()
            result.withLock { $0 = value }
            done.signal()
        }
        done.wait()
        guard let value: Result = result.withLock({ $0 }) else { fatalError("the task ended without a result") }
        return value
    }
}
