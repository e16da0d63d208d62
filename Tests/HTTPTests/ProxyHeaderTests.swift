import EventLoop
import HTTP
import Testing

@Suite("Client addresses from trusted proxies")
struct ProxyHeaderTests {
    private static let signature: [UInt8] = [13, 10, 13, 10, 0, 13, 10, 81, 85, 73, 84, 10]

    private static func binary(command: UInt8 = 0x21, family: UInt8, _ payload: [UInt8]) -> [UInt8] {
        signature + [command, family, UInt8(payload.count >> 8), UInt8(payload.count & 255)] + payload
    }

    private static func header(_ text: String) -> ProxyHeader { ProxyHeader(parsing: Array(text.utf8)) }

    /// A valid header in one of the four formats, and the client that it names.
    private static func sample(_ dice: inout Dice) -> (bytes: [UInt8], source: SocketAddress) {
        let isIPv6 = dice.roll(2) == 0
        let host: [UInt8] = (0..<(isIPv6 ? 16 : 4)).map { _ in UInt8(dice.roll(256)) }
        let port = UInt16(dice.roll(65_536))
        func number(_ bytes: ArraySlice<UInt8>) -> UInt64 { bytes.reduce(0) { $0 << 8 | UInt64($1) } }
        let source: SocketAddress =
            isIPv6
            ? .ipv6(IPv6Host(high: number(host[..<8]), low: number(host[8...])), port: port)
            : .ipv4(IPv4Host(bits: UInt32(number(host[...]))), port: port)
        if dice.roll(2) == 0 {
            let family = isIPv6 ? "TCP6" : "TCP4"
            let destination = isIPv6 ? "::1" : "127.0.0.1"
            return (Array("PROXY \(family) \(source.hostText ?? "") \(destination) \(port) 443\r\n".utf8), source)
        }
        var payload: [UInt8] = host + [UInt8](repeating: 1, count: host.count)
        payload += [UInt8(port >> 8), UInt8(port & 255), 1, 187]
        payload += (0..<dice.roll(40)).map { _ in UInt8(dice.roll(256)) }
        return (binary(family: isIPv6 ? 0x21 : 0x11, payload), source)
    }

    @Test("a header is incomplete at every earlier byte, and later bytes do not change it", arguments: UInt64(0)..<8)
    func roundTrip(seed: UInt64) {
        var dice = Dice(seed: seed)
        for _ in 0..<50 {
            let (bytes, source) = Self.sample(&dice)
            let rest: [UInt8] = (0..<dice.roll(200)).map { _ in UInt8(dice.roll(256)) }
            #expect(
                ProxyHeader(parsing: bytes + rest) == .complete(source: source, byteCount: bytes.count), "seed \(seed)")
            #expect(
                bytes.indices.allSatisfy { ProxyHeader(parsing: Array(bytes[..<$0])) == .incomplete }, "seed \(seed)")
        }
    }

    @Test("a damaged header is decided within the limit, regardless of how it is split", arguments: UInt64(0)..<8)
    func mutations(seed: UInt64) {
        var dice = Dice(seed: seed)
        let padding = [UInt8](repeating: 65, count: ProxyHeader.binaryBytesMax)
        for _ in 0..<300 {
            var bytes = Self.sample(&dice).bytes
            for _ in 0...dice.roll(3) {
                let index = dice.roll(bytes.count)
                if dice.roll(3) == 0 { bytes.remove(at: index) } else { bytes[index] = UInt8(dice.roll(256)) }
            }
            let whole = ProxyHeader(parsing: bytes + padding)
            let part = ProxyHeader(parsing: Array(bytes.prefix(dice.roll(bytes.count + 1))))
            #expect(whole != .incomplete && (part == .incomplete || part == whole), "seed \(seed): \(bytes)")
            if case .complete(_, let count) = whole { #expect(count <= ProxyHeader.binaryBytesMax, "seed \(seed)") }
        }
    }

    @Test("health checks name no client, and other protocols are left alone")
    func withoutClient() {
        #expect(Self.header("PROXY UNKNOWN\r\n") == .complete(source: nil, byteCount: 15))
        #expect(
            ProxyHeader(parsing: Self.binary(command: 0x20, family: 0, [])) == .complete(source: nil, byteCount: 16))
        #expect(ProxyHeader(parsing: [22]) == .absent && Self.header("POST / HTTP/1.1") == .absent)
    }

    @Test(
        "a malformed text header is invalid",
        arguments: [
            "\n", "\r\n", "TCP4 ::1 ::1 1 2\r\n", "TCP6 1.2.3.4 1.2.3.4 1 2\r\n", "TCP4 1.2.3.4 1.2.3.4 65536 2\r\n",
            "TCP4 1.2.3.4 1.2.3.4 +1 2\r\n", "TCP4 1.2.3.4 1.2.3.4 1 2\n", "TCP4  1.2.3.4 1.2.3.4 1 2\r\n",
            "TCP6 fe80::1%1 ::1 1 2\r\n", "TCP4 host 1.2.3.4 1 2\r\n",
        ])
    func malformed(rest: String) {
        #expect(Self.header("PROXY " + rest) == .invalid)
    }

    @Test("a header at its limit is accepted, and a longer or truncated one is invalid")
    func limits() {
        func text(_ count: Int) -> ProxyHeader {
            Self.header("PROXY UNKNOWN " + String(repeating: "x", count: count - 16) + "\r\n")
        }
        func binary(_ count: Int) -> ProxyHeader {
            ProxyHeader(parsing: Self.binary(family: 0, [UInt8](repeating: 0, count: count - 16)))
        }
        #expect(text(107) == .complete(source: nil, byteCount: 107) && text(108) == .invalid)
        #expect(binary(4_096) == .complete(source: nil, byteCount: 4_096) && binary(4_097) == .invalid)
        #expect(ProxyHeader(parsing: Self.binary(family: 0x11, [1, 2, 3, 4])) == .invalid)
        #expect(ProxyHeader(parsing: Self.binary(command: 0x31, family: 0, [])) == .invalid)
    }

    @Test(
        "a range contains exactly its addresses, and an IPv4-mapped address counts as IPv4",
        arguments: [
            ("10.0.0.0/8", "10.255.0.1:1", true), ("10.0.0.0/8", "11.0.0.0:1", false),
            ("10.0.0.1", "10.0.0.0:1", false),
            ("10.0.0.1", "[::ffff:10.0.0.1]:1", true), ("0.0.0.0/0", "[2001:db8::1]:1", false),
            ("::/0", "10.0.0.1:1", false),
            ("2001:db8::/32", "[2001:db8:1::1]:1", true), ("2001:db8::/32", "[2001:db9::1]:1", false),
        ])
    func ranges(network: String, address: String, isInside: Bool) throws {
        #expect(try #require(IPNetwork(network)).contains(try SocketAddress(parsing: address)) == isInside)
    }

    @Test(
        "text that is no range is rejected",
        arguments: ["", "/8", "host", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/-1", "::/129", "10.0.0.1:80"])
    func badRanges(text: String) {
        #expect(IPNetwork(text) == nil)
    }

    @Test(
        "the client is the rightmost address that is not a trusted proxy",
        arguments: [
            (["192.0.2.7"], "192.0.2.7"), (["198.51.100.1, 192.0.2.7 , 10.0.0.2"], "192.0.2.7"),
            (["198.51.100.1", "192.0.2.7:4711"], "192.0.2.7"), (["2001:db8::1"], "2001:db8::1"),
            (["[2001:db8::1]"], "2001:db8::1"),
            (["192.0.2.7, unknown, 10.0.0.2"], "10.0.0.2"), (["192.0.2.7,"], nil), ([], nil),
            (["192.0.2.7" + String(repeating: ",10.0.0.2", count: 16)], "10.0.0.2"),
        ] as [([String], String?)])
    func forwardedFor(values: [String], client: String?) throws {
        let proxies = TrustedProxies(networks: [try #require(IPNetwork("10.0.0.0/8"))], method: .forwardedFor)
        #expect(proxies.client(forwardedFor: values)?.hostText == client)
    }

    @Test("nothing that a client writes into X-Forwarded-For changes its address", arguments: UInt64(0)..<4)
    func forgedEntries(seed: UInt64) throws {
        var dice = Dice(seed: seed)
        let proxies = TrustedProxies(networks: [try #require(IPNetwork("10.0.0.0/8"))], method: .forwardedFor)
        let pieces = ["10.0.0.1", "198.51.100.1", ",", " ", "[", "]", ":", "::1", "%", "\u{301}", "\""]
        for _ in 0..<300 {
            let forged = (0..<dice.roll(12)).map { _ in pieces[dice.roll(pieces.count)] }.joined()
            _ = proxies.client(forwardedFor: [forged])
            #expect(
                proxies.client(forwardedFor: [forged + ", 192.0.2.7"])?.hostText == "192.0.2.7",
                "seed \(seed): \(forged)")
        }
    }

    @Test("an IPv4 client of a dual-stack listener has its IPv4 address")
    func mappedPeer() throws {
        #expect(
            ConnectionInfo(kind: .clear, peerAddress: try SocketAddress(parsing: "[::ffff:192.0.2.7]:9")).peerText
                == "192.0.2.7:9")
    }
}
