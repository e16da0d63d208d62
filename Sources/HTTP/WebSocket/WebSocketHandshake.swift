internal import Crypto
internal import HTTPTypes
internal import Notation

/// The opening handshake as the server checks it (RFC 6455 §4.2).
package enum WebSocketHandshake {
    package enum Failure: Error, Equatable, Sendable {
        case method
        /// RFC 6455 §4.1: at least HTTP/1.1.
        case httpVersion
        case connection
        /// Answered by naming the version that is served (§4.4).
        case version
        case key
        /// A page of another site opened it. Browsers let any page, and send the user's certificate along.
        case origin
        /// Its bytes would be taken for frames.
        case body
        /// This OpenSSL has no SHA-1.
        case unsupported
    }

    package static let version = "13"

    /// Whether a request asks for the protocol; whatever else it says must then be right.
    package static func isMeant(by head: HTTPHead) -> Bool {
        head.values(of: .upgrade).contains { lists($0, "websocket") }
    }

    /// - Returns: the value of `Sec-WebSocket-Accept`.
    package static func accept(_ head: HTTPHead) throws(Failure) -> String {
        guard head.method == .get else { throw .method }
        guard head.version == .http11 else { throw .httpVersion }
        guard !head.framing.announcesBytes else { throw .body }
        guard head.values(of: .connection).contains(where: { lists($0, "upgrade") }) else { throw .connection }
        guard head.values(of: .secWebSocketVersion) == [version] else { throw .version }
        let keys = head.values(of: .secWebSocketKey)
        guard keys.count == 1, let key = keys.first, isKey(key) else { throw .key }
        guard !head.namesForeignOrigin else { throw .origin }
        guard let accept = accept(key: key) else { throw .unsupported }
        return accept
    }

    /// RFC 6455 §4.2.2, step 5.4.
    package static func accept(key: String) -> String? {
        SHA1.hash(Array((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").utf8)).map(Base64.encode)
    }

    /// Base64 of 16 bytes: 22 characters and two fillers. The last character's unused bits may be set.
    private static func isKey(_ key: String) -> Bool {
        key.hasSuffix("==") && Base64.decode(key.dropLast(2) + "AA")?.count == 18
    }

    private static func lists(_ value: String, _ member: String) -> Bool {
        let bytes = Array(value.utf8)
        return bytes.listContains(0..<bytes.count, member)
    }
}
