package import EventLoop

/// The header that a load balancer sends before the client's bytes: version 1 or 2 of HAProxy's PROXY protocol.
package enum ProxyHeader: Equatable, Sendable {
    /// The bytes do not start with a PROXY header.
    case absent
    /// More bytes are needed to decide.
    case incomplete
    case invalid
    /// `source` is nil if the header names no TCP client, as in the load balancer's own health checks.
    case complete(source: SocketAddress?, byteCount: Int)

    /// Section 2.1 of the specification, including the CRLF.
    package static let textBytesMax = 107
    /// Including extensions (TLVs), which are skipped.
    package static let binaryBytesMax = 4_096

    private static let textSignature: [UInt8] = Array("PROXY ".utf8)
    private static let binarySignature: [UInt8] = [13, 10, 13, 10, 0, 13, 10, 81, 85, 73, 84, 10]
    private static let binaryFixedBytes = 16

    /// Parses the first bytes of a connection. Bytes after the header are ignored.
    package init(parsing bytes: [UInt8]) {
        if bytes.starts(with: Self.textSignature) {
            self = Self.text(bytes)
        } else if bytes.starts(with: Self.binarySignature) {
            self = Self.binary(bytes)
        } else {
            let isPrefix = Self.textSignature.starts(with: bytes) || Self.binarySignature.starts(with: bytes)
            self = isPrefix ? .incomplete : .absent
        }
    }

    private static func text(_ bytes: [UInt8]) -> ProxyHeader {
        guard let end = bytes.prefix(textBytesMax).firstIndex(of: ASCII.lineFeed) else {
            return bytes.count < textBytesMax ? .incomplete : .invalid
        }
        guard bytes[end - 1] == ASCII.carriageReturn else { return .invalid }
        let words = bytes[textSignature.count..<end - 1].split(separator: ASCII.space, omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
        if words[0] == "UNKNOWN" { return .complete(source: nil, byteCount: end + 1) }
        guard words.count == 5, ["TCP4", "TCP6"].contains(words[0]),
            let source = address(words[1], port: words[3], isIPv6: words[0] == "TCP6"),
            address(words[2], port: words[4], isIPv6: words[0] == "TCP6") != nil
        else { return .invalid }
        return .complete(source: source, byteCount: end + 1)
    }

    private static func address(_ host: String, port: String, isIPv6: Bool) -> SocketAddress? {
        guard host.contains(":") == isIPv6, port.utf8.allSatisfy(\.isDigit), let port = UInt16(port) else { return nil }
        return SocketAddress(ipLiteral: host[...])?.withPort(port)
    }

    private static func binary(_ bytes: [UInt8]) -> ProxyHeader {
        guard bytes.count >= binaryFixedBytes else { return .incomplete }
        func number(at offset: Int, count: Int) -> UInt64 {
            bytes[offset..<offset + count].reduce(0) { $0 << 8 | UInt64($1) }
        }
        let local: UInt8 = 0x20
        let proxy: UInt8 = 0x21
        let command = bytes[12]
        let family = bytes[13]
        let byteCount = binaryFixedBytes + Int(number(at: 14, count: 2))
        guard command == local || command == proxy, byteCount <= binaryBytesMax else { return .invalid }
        guard bytes.count >= byteCount else { return .incomplete }
        guard command == proxy else { return .complete(source: nil, byteCount: byteCount) }
        switch family {
        case 0x11 where byteCount >= binaryFixedBytes + 12:
            let host = IPv4Host(bits: UInt32(number(at: 16, count: 4)))
            return .complete(source: .ipv4(host, port: UInt16(number(at: 24, count: 2))), byteCount: byteCount)
        case 0x21 where byteCount >= binaryFixedBytes + 36:
            let host = IPv6Host(high: number(at: 16, count: 8), low: number(at: 24, count: 8))
            return .complete(source: .ipv6(host, port: UInt16(number(at: 48, count: 2))), byteCount: byteCount)
        // Unspecified, UDP and Unix sockets: the specification says to use the connection's own address.
        case 0x00, 0x12, 0x22, 0x31, 0x32:
            return .complete(source: nil, byteCount: byteCount)
        default:
            return .invalid
        }
    }
}
