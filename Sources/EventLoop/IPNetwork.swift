/// A range of IP addresses in CIDR notation, such as `10.0.0.0/8`. A single address is a range of one.
package struct IPNetwork: Hashable, Sendable {
    /// IPv4 addresses are stored in their IPv4-mapped form (RFC 4291 §2.5.5.2).
    private let bits: UInt128
    /// Counted within the 128 bits of `bits`, also for IPv4.
    private let prefixLength: Int
    private let isIPv4: Bool

    /// The length of `::ffff:0:0/96`, which contains all IPv4-mapped addresses.
    private static let mappedPrefixLength: Int = 96

    package init?(_ text: String) {
        let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard let address = SocketAddress(ipLiteral: parts[0]), let bits = Self.bits(of: address) else { return nil }
        let addressWidth: Int = parts[0].contains(":") ? 128 : 32
        let writtenLength: Int? = parts.count == 2 ? Self.decimalNumber(parts[1]) : addressWidth
        guard let writtenLength, writtenLength <= addressWidth else { return nil }
        self.bits = bits
        prefixLength = writtenLength + 128 - addressWidth
        isIPv4 = address.unmapped.isIPv4 && prefixLength >= Self.mappedPrefixLength
    }

    /// Unlike `Int.init`, this rejects a sign.
    private static func decimalNumber(_ text: Substring) -> Int? {
        guard text.utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }) else { return nil }
        return Int(text)
    }

    /// An IPv6 range never contains an IPv4 address, not even `::/0`.
    package func contains(_ address: SocketAddress) -> Bool {
        guard address.unmapped.isIPv4 == isIPv4, let addressBits = Self.bits(of: address) else { return false }
        let commonPrefixLength: Int = (bits ^ addressBits).leadingZeroBitCount
        return commonPrefixLength >= prefixLength
    }

    private static func bits(of address: SocketAddress) -> UInt128? {
        switch address {
        case .ipv4(let host, _): UInt128(0xffff) << 32 | UInt128(host.bits)
        case .ipv6(let host, _): UInt128(host.high) << 64 | UInt128(host.low)
        case .unix: nil
        }
    }
}

extension SocketAddress {
    /// An IPv4 or IPv6 address without brackets or a zone. The port is 0.
    package init?(ipLiteral text: Substring) {
        guard !text.contains("%") else { return nil }
        self.init(HostPort(host: String(text), port: 0))
    }

    /// A listener on `[::]` sees an IPv4 client as `::ffff:a.b.c.d`. This is the same client as `a.b.c.d`.
    package var unmapped: SocketAddress {
        guard case .ipv6(let host, let port) = self, host.high == 0, host.low >> 32 == 0xffff else { return self }
        return .ipv4(IPv4Host(bits: UInt32(truncatingIfNeeded: host.low)), port: port)
    }

    fileprivate var isIPv4: Bool {
        if case .ipv4 = self { true } else { false }
    }
}
