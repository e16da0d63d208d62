internal import Crypto

/// A header that was read, with the segment that it was read from: all tokens of a key begin alike.
package struct KnownHeader: Sendable {
    package let header: JOSEHeader
    private let segment: [UInt8]

    /// - Parameter token: what `jws` was parsed from.
    package init(of jws: JWSCompact, _ token: Span<UInt8>) {
        header = jws.header
        segment = (0..<(token.firstIndex(of: UInt8(ascii: "."), from: 0) ?? 0)).map { token[$0] }
    }

    func header(of other: Span<UInt8>) -> JOSEHeader? {
        let own = segment.span
        guard own.count == other.count else { return nil }
        var difference: UInt8 = 0
        for index in own.indices { difference |= own[index] ^ other[index] }
        return difference == 0 ? header : nil
    }
}
