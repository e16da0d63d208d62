import Bodies
import Cluster
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Raft
import TrustStore

/// `GET /1.0/events`: as server-sent events, or on a WebSocket for clients of Incus.
enum EventEndpoint {
    static let all: [Endpoint] = [
        .getStreaming("/1.0/events", document) { (exchange, later) async throws in try await open(exchange, later.eventAccess) }
    ]

    private static let document = EndpointDocument(
        id: "streamEvents", tag: .audit, access: .read, role: .audit, availability: .whileJoining, result: .noJSON,
        summary: "Stream events as server-sent events (id, event and data), or as the same objects over a WebSocket if "
            + "the client requests an upgrade. A client that reads too slowly receives a lagged event with the number of events it missed",
        query: EndpointDocument.Parameter.events, statuses: [101, 200, 409, 426], streamType: EventText.mediaType)

    private static func open(_ exchange: Exchange, _ currentAccess: @escaping @Sendable () -> EventAccess) async throws -> Answer {
        let query = try EventQuery(exchange.query, exchange.request.head)
        let access = EventAccess(caller: exchange.caller, view: exchange.view.tokens)
        let types = query.types ?? access.permittedTypes.subtracting([.usage])
        if let problem = access.refusal(of: types) { throw problem }
        let accept = try handshake(exchange.request.head)
        if let after = query.after, !types.isDisjoint(with: EventType.ofLog), after > exchange.member.view.index {
            try await requireReached(after, by: exchange)
            // What was waited for may have told this member that the caller may listen no longer.
            if let problem = currentAccess().refusal(of: types) { throw problem }
        }
        let hub = exchange.settings.events
        let place = try StreamAdmission(exchange: exchange).listeningPlace()
        let loop = exchange.workspace.loop
        let stream = EventStream(
            types, after: query.after, in: place, settings: hub.settings, member: exchange.member, loop: loop,
            refusal: { currentAccess().refusal(of: types) })
        if let accept {
            let messages = LoopBound(confined: EventMessages(stream, exchange.member.name), on: loop)
            return Answer(
                status: .switchingProtocols, body: .webSocket(WebSocketStream(accept: accept) { await messages.value.next() }))
        }
        let text = LoopBound(confined: EventText(stream, exchange.member.name), on: loop)
        return Answer(status: .ok, body: .stream(ContentStream(endless: { await text.value.next() }), contentType: EventText.mediaType))
            .with(.cacheControl, "no-store")
            // For nginx, which would otherwise collect events before it passes them on.
            .with(.accelBuffering, "no")
    }

    /// A reader who has seen more than there is would be told nothing, and in silence, until the log has come as far: he saw
    /// what a backup that was put back does not have, or it was another cluster.
    private static func requireReached(_ after: LogIndex, by exchange: Exchange) async throws {
        _ = try await exchange.member.readBarrier(timeout: exchange.conditions.timeout)
        let last = exchange.member.view.index
        guard after > last else { return }
        throw Problem.conflict(
            "index \(after) is beyond the last index of this cluster's log (\(last)): the cluster was restored from an older backup, or it is a different cluster; "
                + "reconnect without after and Last-Event-ID (run `credence events` without --after)")
    }

    /// Nil for a request that does not ask for a WebSocket.
    static func handshake(_ head: HTTPHead) throws -> String? {
        guard WebSocketHandshake.isMeant(by: head), head.method == .get else { return nil }
        return try WebSocketHandshake.accept(head)
    }
}

extension Problem {
    init(_ failure: WebSocketHandshake.Failure) {
        let version = WebSocketHandshake.version
        switch failure {
        case .method: self = .badRequest("a WebSocket handshake must use GET")
        case .httpVersion: self = .badRequest("a WebSocket handshake requires HTTP/1.1")
        case .connection: self = .badRequest("header Connection must include upgrade; check whether a proxy removes it")
        case .key: self = .badRequest("header Sec-WebSocket-Key must be 16 bytes in base64")
        case .body: self = .badRequest("a WebSocket handshake must not have a body")
        case .origin: self = Problem(.forbidden, "not authorized: cross-site requests are not allowed")
        case .unsupported: self = .unavailable(withoutCode: "WebSockets require SHA-1, which this member's OpenSSL does not provide; use server-sent events instead")
        case .version:
            self = Problem(.upgradeRequired, "header Sec-WebSocket-Version must be \(version)")
            fields = [.secWebSocketVersion: version]
        }
    }
}

extension HTTPField.Name {
    static let accelBuffering = Self("X-Accel-Buffering")!
}

/// Steps of a stream in the form of server-sent events (WHATWG HTML §9.2).
private final class EventText {
    private let stream: EventStream
    private let location: String
    private var isEnded = false

    static let mediaType = "text/event-stream"
    /// What a client waits before it connects again.
    private static let retryMilliseconds = 1_000

    init(_ stream: EventStream, _ location: String) {
        self.stream = stream
        self.location = location
    }

    func next() async -> [UInt8]? {
        guard !isEnded else { return nil }
        switch await stream.next() {
        case .opened(let index):
            // The id is the client's from now on, so that it misses nothing if it has to connect again before the first event.
            let id = index.map { "id: \($0.rawValue)\n" } ?? ""
            return Array("retry: \(Self.retryMilliseconds)\n\(id)\n".utf8)
        case .events(let events, let missed):
            var text: [UInt8] = []
            for event in events { Self.append(event.type.rawValue, id: event.index, event.json, to: &text) }
            if missed > 0 { Self.append(EventNotice.lagged, id: nil, EventNotice.lagged(missed, location), to: &text) }
            return text
        case .keepAlive: return Array(": keep-alive\n\n".utf8)
        case .ended(let end):
            isEnded = true
            guard let end else { return nil }
            var text: [UInt8] = []
            Self.append(EventNotice.end, id: nil, EventNotice.end(end, location), to: &text)
            return text
        }
    }

    /// JSON has no line ends outside its escapes, so one line of data holds it.
    private static func append(_ name: String, id: LogIndex?, _ json: [UInt8], to text: inout [UInt8]) {
        if let id { text += "id: \(id.rawValue)\n".utf8 }
        text += "event: \(name)\ndata: ".utf8
        text += json
        text += "\n\n".utf8
    }
}

/// Steps of a stream as messages of a WebSocket, one event each.
private final class EventMessages {
    private let stream: EventStream
    private let location: String
    private var waiting: ArraySlice<[UInt8]> = []

    init(_ stream: EventStream, _ location: String) {
        self.stream = stream
        self.location = location
    }

    func next() async -> WebSocketStream.Output {
        // Since the step that brought them the client took its time with those before.
        if !waiting.isEmpty, stream.isRefused {
            waiting = []
            return .close(.policyViolation)
        }
        while waiting.isEmpty {
            switch await stream.next() {
            case .opened: continue
            case .events(let events, let missed):
                waiting = (events.map(\.json) + (missed > 0 ? [EventNotice.lagged(missed, location)] : []))[...]
            case .keepAlive: return .ping
            case .ended(nil): return .close(.goingAway)
            case .ended: return .close(.policyViolation)
            }
        }
        return .text(waiting.removeFirst())
    }
}

/// What a stream says about itself.
private enum EventNotice {
    static let lagged = "lagged"
    static let end = "end"

    static func lagged(_ missed: Int, _ location: String) -> [UInt8] {
        Event.encoded(lagged, time: WallClock.nowMilliseconds(), location: location, metadata: ["missed": .integer(Int64(missed))])
    }

    static func end(_ end: EventStreamEnd, _ location: String) -> [UInt8] {
        Event.encoded(Self.end, time: WallClock.nowMilliseconds(), location: location, metadata: ["reason": .string(end.reason)])
    }
}

/// Reserves one of the limited places for open event streams.
struct StreamAdmission {
    let exchange: Exchange

    /// Among those who stay connected.
    func listeningPlace() throws(Problem) -> EventHub.Place {
        do throws(EventHub.NoPlace) {
            return try exchange.settings.events.place(for: exchange.caller)
        } catch {
            switch error {
            case .left: throw .unavailable(.busy, "this member has reached its limit of open streams; try another member", retryAfterSeconds: 5)
            case .leftForCaller:
                throw .unavailable(
                    .busy, "this caller already has \(EventHub.streamsOfCallerMax) streams open on this member; close one, or try another member", retryAfterSeconds: 5)
            }
        }
    }
}
