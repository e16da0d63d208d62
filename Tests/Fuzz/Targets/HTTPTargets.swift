import EventLoop
import HTTPTypes
import Notation
import TrustStore

@testable import Cluster
@testable import HTTP

enum HTTPTargets {
    /// The limits are small, so that short inputs reach them.
    private static let limits: HTTPLimits = {
        var limits = HTTPLimits()
        limits.startLineBytesMax = 256
        limits.headerBytesMax = 1_024
        limits.fieldsMax = 16
        limits.bodyBytesMax = 1_024
        limits.chunkExtensionBytesMax = 64
        limits.trailerBytesMax = 256
        limits.opaqueTargetPrefix = Array("/auth/envoy".utf8)
        return limits
    }()

    private struct Message: Equatable {
        /// The method and target of a request, or the status of a response.
        let start: [UInt8]
        /// One `name:value` line for each field.
        let fields: [UInt8]
        let body: [UInt8]
        /// The offset in the input at which the message ends.
        let end: Int

        func confirm(_ check: String, in input: [UInt8], from offset: Int = 0) {
            require(body.count <= limits.bodyBytesMax, "the body exceeds its limit")
            Reference.confirm(check, [Array(input[offset...]), start, fields, body, Array(input[end...])])
        }
    }

    private struct Reading: Equatable {
        var messages: [Message] = []
        var failure: HTTPParseError?
    }

    /// Pipelined requests on one connection.
    static func request(_ input: [UInt8]) {
        var offset: Int = 0
        for message in input.readInAnyPieces(requests).messages {
            message.confirm("request", in: input, from: offset)
            offset = message.end
        }
    }

    static func chunked(_ input: [UInt8]) {
        request("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n".utf8 + input)
    }

    private static func requests(in pieces: [[UInt8]]) -> Reading {
        var parser = RequestParser(limits: limits)
        var reading = Reading()
        var passed = 0
        for piece in pieces {
            var offset: Int = 0
            parsing: while true {
                switch parser.advance(piece.span, from: &offset) {
                case .needsMore: break parsing
                case .head: _ = (try? PathSegments(parser.head), try? QueryItems(parser.head))
                case .failed(let error): return Reading(messages: reading.messages, failure: error)
                case .complete:
                    let head: HTTPHead = parser.head
                    var fields: [UInt8] = []
                    for slot in head.fieldSlots { fields += line(head.bytes[slot.name], head.bytes[slot.value]) }
                    require(head.fields.count == head.fieldSlots.count, "a field is missing from the dictionary")
                    let start: [UInt8] = Array("\(head.method.rawValue) ".utf8) + head.bytes[head.targetRange]
                    reading.messages.append(
                        Message(start: start, fields: fields, body: parser.body, end: passed + offset))
                    parser.reset()
                }
            }
            passed += piece.count
        }
        return reading
    }

    private static func line(_ name: some Sequence<UInt8>, _ value: some Sequence<UInt8>) -> [UInt8] {
        Array(name) + [UInt8(ascii: ":")] + Array(value) + [UInt8(ascii: "\n")]
    }

    /// A response to a GET request. The same bytes are also read as server-sent events.
    static func response(_ input: [UInt8]) {
        input.readInAnyPieces(response(in:)).messages.first?.confirm("response", in: input)
        input.readInAnyPieces { pieces -> [ServerSentEvents.Event] in
            var reader = ServerSentEvents()
            return pieces.flatMap { reader.read($0) ?? [] }
        }
    }

    private static func response(in pieces: [[UInt8]]) -> Reading {
        var parser = ResponseParser(to: .get, limits: limits)
        var end: Int = 0
        for piece in pieces {
            var offset: Int = 0
            let progress: ResponseParser.Progress = parser.advance(piece.span, from: &offset)
            end += offset
            if progress != .needsMore { break }
        }
        if case .failed(let error) = parser.finish() { return Reading(failure: error) }
        let fields: [UInt8] = parser.fields.flatMap { field in
            unsafe field.withUnsafeBytesOfValue { unsafe line(field.name.rawName.utf8, Array($0)) }
        }
        let status: [UInt8] = Array(String(parser.status.code).utf8)
        return Reading(messages: [Message(start: status, fields: fields, body: parser.body, end: end)])
    }

    static func webSocket(_ input: [UInt8]) {
        for event in input.readInAnyPieces(events) {
            switch event {
            case .message(let bytes): require(bytes.count <= WebSocketReader.messageBytesMax, "a message is too long")
            case .ping(let bytes): _ = WebSocketFrame.encoded(.pong, bytes)
            default: break
            }
        }
    }

    private static func events(in pieces: [[UInt8]]) -> [WebSocketReader.Event] {
        var reader = WebSocketReader(keepsMessages: true)
        var events: [WebSocketReader.Event] = []
        for piece in pieces {
            var offset: Int = 0
            while case let event = reader.advance(piece.span, from: &offset), event != .needsMore {
                events.append(event)
                switch event {
                case .close, .failed: return events
                default: break
                }
            }
        }
        return events
    }

    static func proxyHeader(_ input: [UInt8]) {
        let header: ProxyHeader = input.readInAnyPieces { pieces in
            var received: [UInt8] = []
            for piece in pieces {
                received += piece
                if case let header = ProxyHeader(parsing: received), header != .incomplete { return header }
            }
            return .incomplete
        }
        require(header != .incomplete || input.count < ProxyHeader.binaryBytesMax, "the header has no limit")
        guard case .complete(_, let byteCount) = header else { return }
        require(ProxyHeader(parsing: Array(input[..<byteCount])) == header, "later bytes affect the header")
        require(ProxyHeader(parsing: Array(input[..<(byteCount - 1)])) == .incomplete, "the header ends earlier")
    }

    /// Paths, forms, URLs, and the addresses in `X-Forwarded-For` and in settings.
    static func url(_ input: [UInt8]) {
        let text: String = input.text
        _ = (try? PathSegments(input[...]), IPNetwork(text), try? HostPort(parsing: text))
        require((try? QueryItems(form: input))?.items.count ?? 0 <= QueryItems.countMax, "a form has too many items")
        _ = TrustedProxies(networks: IPNetwork("10.0.0.0/8").map { [$0] } ?? []).client(forwardedFor: [text])
        if let address = try? SocketAddress(parsing: text) {
            require((try? SocketAddress(parsing: address.description)) == address, "an address does not round-trip")
        }
        if let first = try? WebURL("https://ca.example/a/b"),
            let next = try? RevocationListDownload.redirect(from: first, to: text)
        {
            require(!next.target.utf8.contains { $0 <= 0x20 }, "a redirect can break the request line")
        }
        if let location = RevocationListURL(text) {
            require(location.text.utf8.allSatisfy { $0 > 0x20 }, "a CRL URL has a space or a control character")
        }
        guard let url = try? WebURL(text), url.description.utf8.count <= WebURL.bytesMax else { return }
        require((try? WebURL(url.description)) == url, "a URL does not round-trip")
    }
}
