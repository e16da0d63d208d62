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
    package static let textBytesMax: Int = 107
    /// Including extensions (TLVs), which are skipped.
    package static let binaryBytesMax: Int = 4_096

    private static let textSignature: [UInt8] = Array("PROXY ".utf8)
    private static let binarySignature: [UInt8] = [13, 10, 13, 10, 0, 13, 10, 81, 85, 73, 84, 10]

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

    // MARK: - Version 1

    /// Parses the line `PROXY TCP4 SOURCE DESTINATION SOURCE_PORT DESTINATION_PORT`.
    private static func text(_ bytes: [UInt8]) -> ProxyHeader {
        guard let end = bytes.prefix(textBytesMax).firstIndex(of: ASCII.lineFeed) else {
            return bytes.count < textBytesMax ? .incomplete : .invalid
        }
        guard bytes[end - 1] == ASCII.carriageReturn else { return .invalid }
        let words = bytes[textSignature.count..<end - 1].split(separator: ASCII.space, omittingEmptySubsequences: false)
            .map { String(decoding: $0, as: UTF8.self) }
        let family: String = words[0]
        if family == "UNKNOWN" { return .complete(source: nil, byteCount: end + 1) }
        guard words.count == 5, family == "TCP4" || family == "TCP6" else { return .invalid }
        let isIPv6: Bool = family == "TCP6"
        let destination: SocketAddress? = address(words[2], port: words[4], isIPv6: isIPv6)
        guard let source = address(words[1], port: words[3], isIPv6: isIPv6), destination != nil
        else { return .invalid }
        return .complete(source: source, byteCount: end + 1)
    }

    private static func address(_ host: String, port: String, isIPv6: Bool) -> SocketAddress? {
        guard host.contains(":") == isIPv6, port.utf8.allSatisfy(\.isDigit), let port = UInt16(port) else { return nil }
        return SocketAddress(ipLiteral: host[...])?.withPort(port)
    }

    // MARK: - Version 2

    /// The layout of the binary header (section 2.2 of the specification).
    private enum Binary {
        static let commandOffset: Int = 12
        static let familyOffset: Int = 13
        static let lengthOffset: Int = 14
        /// The source address, destination address, source port and destination port follow, in this order.
        static let fixedBytes: Int = 16
        static let ipv4Bytes: Int = 4
        static let ipv6Bytes: Int = 16
        static let portBytes: Int = 2

        /// The high four bits of a command are the version.
        static let localCommand: UInt8 = 0x20
        static let proxyCommand: UInt8 = 0x21

        static let tcpOverIPv4: UInt8 = 0x11
        static let tcpOverIPv6: UInt8 = 0x21
    }

    private static func binary(_ bytes: [UInt8]) -> ProxyHeader {
        guard bytes.count >= Binary.fixedBytes else { return .incomplete }
        let command: UInt8 = bytes[Binary.commandOffset]
        let byteCount: Int = Binary.fixedBytes + Int(number(in: bytes, at: Binary.lengthOffset, count: 2))
        guard command == Binary.localCommand || command == Binary.proxyCommand else { return .invalid }
        guard byteCount <= binaryBytesMax else { return .invalid }
        guard bytes.count >= byteCount else { return .incomplete }
        guard command == Binary.proxyCommand else { return .complete(source: nil, byteCount: byteCount) }

        switch bytes[Binary.familyOffset] {
        case Binary.tcpOverIPv4:
            guard let port = sourcePort(in: bytes, byteCount: byteCount, addressBytes: Binary.ipv4Bytes) else {
                return .invalid
            }
            let host = IPv4Host(bits: UInt32(number(in: bytes, at: Binary.fixedBytes, count: Binary.ipv4Bytes)))
            return .complete(source: .ipv4(host, port: port), byteCount: byteCount)
        case Binary.tcpOverIPv6:
            guard let port = sourcePort(in: bytes, byteCount: byteCount, addressBytes: Binary.ipv6Bytes) else {
                return .invalid
            }
            let high: UInt64 = number(in: bytes, at: Binary.fixedBytes, count: 8)
            let low: UInt64 = number(in: bytes, at: Binary.fixedBytes + 8, count: 8)
            return .complete(source: .ipv6(IPv6Host(high: high, low: low), port: port), byteCount: byteCount)
        // Unspecified, UDP and Unix sockets: the specification says to use the connection's own address.
        case 0x00, 0x12, 0x22, 0x31, 0x32:
            return .complete(source: nil, byteCount: byteCount)
        default:
            return .invalid
        }
    }

    /// Returns nil if a header of `byteCount` bytes is too short for both addresses and both ports.
    private static func sourcePort(in bytes: [UInt8], byteCount: Int, addressBytes: Int) -> UInt16? {
        let portsOffset: Int = Binary.fixedBytes + 2 * addressBytes
        guard byteCount >= portsOffset + 2 * Binary.portBytes else { return nil }
        return UInt16(number(in: bytes, at: portsOffset, count: Binary.portBytes))
    }

    /// Reads a big-endian number of `count` bytes.
    private static func number(in bytes: [UInt8], at offset: Int, count: Int) -> UInt64 {
        bytes[offset..<offset + count].reduce(0) { $0 << 8 | UInt64($1) }
    }
}
