package import EventLoop
internal import HTTPTypes

/// The load balancers that may report a client's address, and how they report it.
///
/// Only one method is accepted. A proxy passes the other one through unchanged, so a client could use it to choose its address.
package struct TrustedProxies: Equatable, Sendable {
    package enum Method: String, CaseIterable, Sendable {
        case proxyProtocol = "proxy-protocol"
        case forwardedFor = "x-forwarded-for"
    }

    package static let networksMax = 256
    /// Entries of `X-Forwarded-For` that are examined, counted from the right.
    package static let hopsMax = 16
    private static let header = HTTPField.Name("X-Forwarded-For")!

    package let networks: [IPNetwork]
    package let method: Method

    package init(networks: [IPNetwork] = [], method: Method = .proxyProtocol) {
        self.networks = networks
        self.method = method
    }

    package func accepts(_ method: Method, from peer: SocketAddress?) -> Bool {
        guard method == self.method, let peer else { return false }
        return contains(peer)
    }

    /// The rightmost address that is not a trusted proxy. The client wrote everything to the left of it.
    ///
    /// An entry that is not an address ends the search at the proxy that added it. If all examined entries are trusted,
    /// the leftmost of them is returned. Nil means that the last entry is missing or is not an address.
    package func client(forwardedFor values: [String]) -> SocketAddress? {
        var client: SocketAddress?
        let entries = values.flatMap { $0.utf8.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false) }
        for entry in entries.suffix(Self.hopsMax).reversed() {
            guard let address = Self.address(entry) else { break }
            client = address
            if !contains(address) { break }
        }
        return client
    }

    /// Returns the connection with the client address from this request's `X-Forwarded-For`. A proxy reuses a
    /// connection for many clients. The caller must have checked the peer with `accepts`.
    func connection(_ connection: ConnectionInfo, for head: HTTPHead) -> ConnectionInfo {
        guard let client = client(forwardedFor: head.values(of: Self.header)) else { return connection }
        return connection.withPeerAddress(client)
    }

    private func contains(_ address: SocketAddress) -> Bool {
        networks.contains { $0.contains(address) }
    }

    /// Some load balancers append the client's port.
    private static func address(_ entry: Substring.UTF8View) -> SocketAddress? {
        let words = entry.split(whereSeparator: \.isBlank)
        guard words.count == 1 else { return nil }
        let text = String(decoding: words[0], as: UTF8.self)
        guard !text.contains("%") else { return nil }
        let target = (try? HostPort(parsing: text)) ?? (try? HostPort(parsing: text + ":0"))
        if let target, let address = SocketAddress(target) { return address }
        // An IPv6 address may also come without brackets.
        return SocketAddress(ipLiteral: text[...])
    }
}
