internal import Notation

/// A parsed header and its encoded segment. It can be reused because all tokens of a key start with the same header.
package final class KnownHeader: Sendable {
    let header: JOSEHeader
    private let segment: [UInt8]

    /// - Parameter token: The bytes that `jws` was parsed from.
    package init(of jws: JWSCompact, _ token: Span<UInt8>) {
        header = jws.header
        let segmentEnd: Int = token.firstIndex(of: UInt8(ascii: "."), from: 0) ?? 0
        segment = (0..<segmentEnd).map { token[$0] }
    }

    /// Whether the token's first segment is this one, byte for byte.
    package func begins(_ token: Span<UInt8>) -> Bool {
        guard token.count > segment.count, token[segment.count] == UInt8(ascii: ".") else { return false }
        let knownSegment = segment
        return knownSegment.span.hasSameBytes(as: token.extracting(first: segment.count))
    }
}
