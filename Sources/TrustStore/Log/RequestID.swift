import Notation
import Raft

/// Names one request for ever: whoever sends the same one again gets the first answer. 128 bits,
/// random, or derived from a client's `Idempotency-Key`. Written as 32 lower hexadecimal digits.
package struct RequestID: Hashable, Sendable {
    package let high: UInt64
    package let low: UInt64

    package init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    /// Exactly 16 bytes, big-endian.
    package init?(bytes: [UInt8]) {
        guard bytes.count == 16 else { return nil }
        high = bytes[..<8].reduce(0) { $0 << 8 | UInt64($1) }
        low = bytes[8...].reduce(0) { $0 << 8 | UInt64($1) }
    }

    /// Written as a member's id is.
    package init?(_ text: String) {
        let digits: Span<UInt8> = text.utf8.span
        guard digits.count == 32, let high = Hex.number(ofLowerDigits: digits.extracting(first: 16)),
            let low = Hex.number(ofLowerDigits: digits.extracting(last: 16))
        else { return nil }
        self.init(high: high, low: low)
    }
}

extension RequestID: CustomStringConvertible {
    package var description: String {
        Hex.digits(high: high, low: low)
    }
}
