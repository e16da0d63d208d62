import Bodies
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Synchronization

/// JSON-RPC over a WebSocket, as Lotus and its libraries use it. Each message is a call or a batch, and responses are
/// sent in order. A token is required, because unauthenticated clients could otherwise exhaust a member's connections
/// by staying idle.
enum RPCSocket {
    static func endpoint(_ version: RPCVersion) -> Endpoint {
        .getStreaming(
            version.path,
            EndpointDocument(
                id: "openRPCWebSocket" + version.rawValue.uppercased(), tag: .rpc, access: .read, result: .noJSON,
                summary:
                    "Call the same JSON-RPC methods over a WebSocket. Each message is one call or a batch. Requires a token",
                query: [
                    EndpointDocument.Parameter(
                        name: "token", summary: "The token, for clients that cannot send headers.")
                ], statuses: [101, 426])
        ) { (exchange, later) async throws in try open(exchange, version, later) }
    }

    private static func open(_ exchange: Exchange, _ version: RPCVersion, _ later: Endpoint.Later) throws
        -> Answer
    {
        guard let accept = try EventEndpoint.handshake(exchange.request.head) else {
            var problem = Problem(.upgradeRequired, "send JSON-RPC calls with POST, or open a WebSocket on this path")
            problem.fields = [.upgrade: "websocket"]
            throw problem
        }
        let place = try StreamAdmission(exchange: exchange).listeningPlace()
        let inbox = RPCInbox()
        let session = LoopBound(
            confined: RPCSession(inbox, place, exchange.settings.events.settings, version, later),
            on: exchange.workspace.loop)
        let receive: @Sendable ([UInt8]) -> Bool = { message in
            defer { place.queue.wake() }
            return inbox.offer(message)
        }
        return Answer(
            status: .switchingProtocols,
            body: .webSocket(WebSocketStream(accept: accept, receive: receive) { await session.value.next() }))
    }
}

/// The received messages that have not been processed yet.
final class RPCInbox: Sendable {
    /// More than a Lotus client has in flight. A client that sends more without reading is disconnected.
    static let countMax = 1_024
    static let bytesMax = 1 << 20

    private struct Waiting {
        var messages: [[UInt8]] = []
        var bytes = 0
    }

    private let waiting = Mutex(Waiting())

    /// Returns false if the inbox is full.
    func offer(_ message: [UInt8]) -> Bool {
        waiting.withLock { waiting in
            guard waiting.messages.count < Self.countMax, waiting.bytes + message.count <= Self.bytesMax else {
                return false
            }
            waiting.messages.append(message)
            waiting.bytes += message.count
            return true
        }
    }

    /// Removes all messages in one step, so the cost does not depend on how many the client sent.
    func take() -> [[UInt8]] {
        waiting.withLock { waiting in
            defer { waiting = Waiting() }
            return waiting.messages
        }
    }
}

/// Serves one client. Confined to the event loop of its connection.
private final class RPCSession {
    private let inbox: RPCInbox
    /// The client's slot among the member's limited streaming connections. The session sleeps on its queue.
    private let place: EventHub.Place
    private let settings: EventHub.Settings
    private let version: RPCVersion
    /// Evaluates the original request again with the member's current state.
    private let later: Endpoint.Later
    private var calls: ArraySlice<[UInt8]> = []
    private var lastSentAt: MonotonicInstant

    init(
        _ inbox: RPCInbox, _ place: EventHub.Place, _ settings: EventHub.Settings, _ version: RPCVersion,
        _ later: Endpoint.Later
    ) {
        self.inbox = inbox
        self.place = place
        self.settings = settings
        self.version = version
        self.later = later
        lastSentAt = settings.now()
    }

    /// The caller is authorized again for each message, because its token may have been revoked.
    func next() async -> WebSocketStream.Output {
        while !Task.isCancelled {
            // A temporary problem of this member does not close the connection.
            if let problem = later.refusal(.read), problem.status != .serviceUnavailable {
                return .close(.policyViolation)
            }
            if calls.isEmpty { calls = inbox.take()[...] }
            if let call = calls.popFirst() {
                guard let answer = await answer(to: call) else { continue }
                lastSentAt = settings.now()
                return .text(answer.encoded())
            }
            if settings.now() - lastSentAt >= settings.keepAlive {
                lastSentAt = settings.now()
                return .ping
            }
            await place.queue.wait()
        }
        return .close(.goingAway)
    }

    /// A failure that would be an HTTP error status becomes a JSON-RPC error, and the connection stays open.
    private func answer(to call: [UInt8]) async -> JSON? {
        do throws(Problem) {
            return try await RPCEndpoints.answer(to: call, RPCRequest(exchange: later.exchange(), version: version))
        } catch {
            let id = (try? JSON(parsing: call)).map(RPCCall.answerID) ?? .null
            return RPCEndpoints.response(["error": RPCError.failed(error.message).json], to: id)
        }
    }
}
