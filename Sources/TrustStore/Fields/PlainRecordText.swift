import JOSE

/// Scans a record's JSON in exactly the form that `RecordEncoder` writes: ASCII only, without whitespace or escapes.
///
/// It accepts a subset of JSON, so input that it rejects may still be valid JSON. Every function takes the bytes as a
/// parameter, because a struct that stores a `Span` needs lifetime annotations, which are experimental in Swift.
struct PlainRecordText {
    /// The same string length limit as in the generic reader.
    private static var textBytesMax: Int { JSONObjectReader.stringBytesMax }
    /// A number with this many digits always fits in an `Int64`.
    private static var digitsMax: Int { 18 }

    private(set) var position = 0

    /// Advances past `literal` if it is at the current position.
    @inline(__always)
    mutating func skip(_ literal: StaticString, _ bytes: Span<UInt8>) -> Bool {
        let expected = unsafe UnsafeBufferPointer(start: literal.utf8Start, count: literal.utf8CodeUnitCount)
        return unsafe skip(expected.span, bytes)
    }

    @inline(__always)
    mutating func skip(_ expected: Span<UInt8>, _ bytes: Span<UInt8>) -> Bool {
        let count = expected.count
        guard position + count <= bytes.count else { return false }
        guard bytes.extracting(position..<position + count).hasSameBytes(as: expected) else { return false }
        position += count
        return true
    }

    /// The range of the string that follows `literal`. The literal must end with the string's opening quote.
    @inline(__always)
    mutating func text(after literal: StaticString, _ bytes: Span<UInt8>) -> Range<Int>? {
        guard skip(literal, bytes) else { return nil }
        return text(bytes)
    }

    @inline(__always)
    mutating func number(after literal: StaticString, _ bytes: Span<UInt8>) -> Int64? {
        guard skip(literal, bytes) else { return nil }
        return number(bytes)
    }

    /// The range of an array of strings. The literal must end with the opening bracket.
    mutating func list(after literal: StaticString, _ bytes: Span<UInt8>) -> Range<Int>? {
        guard skip(literal, bytes) else { return nil }
        let start: Int = position
        while !skip("]", bytes) {
            let isFirstElement: Bool = position == start
            guard isFirstElement || skip(",", bytes) else { return nil }
            guard text(after: "\"", bytes) != nil else { return nil }
        }
        return start..<position
    }

    /// Returns the range up to the closing quote, and advances past that quote.
    mutating func text(_ bytes: Span<UInt8>) -> Range<Int>? {
        let start = position
        let end = bytes.endOfPrintableText(from: position)
        guard end < bytes.count, bytes[end] == UInt8(ascii: "\""), end - start <= Self.textBytesMax else { return nil }
        position = end + 1
        return start..<end
    }

    /// Reads a non-negative integer.
    mutating func number(_ bytes: Span<UInt8>) -> Int64? {
        let start = position
        var end = start
        var value = Int64(0)
        // A byte below "0" wraps around, so one comparison tests for a digit.
        while end < bytes.count, bytes[end] &- UInt8(ascii: "0") < 10 {
            guard end - start < Self.digitsMax else { return nil }
            value = value &* 10 &+ Int64(bytes[end] &- UInt8(ascii: "0"))
            end += 1
        }
        guard end > start else { return nil }
        let hasLeadingZero: Bool = end - start > 1 && bytes[start] == UInt8(ascii: "0")
        guard !hasLeadingZero else { return nil }
        position = end
        return value
    }
}

extension Span<UInt8> {
    /// Compares eight bytes at a time.
    @inline(__always)
    func hasSameBytes(as other: Span<UInt8>) -> Bool {
        guard count == other.count else { return false }
        var offset = 0
        var difference = UInt64(0)
        while offset + 8 <= count {
            difference |= word(at: offset) ^ other.word(at: offset)
            offset += 8
        }
        // The last word overlaps the previous one, and covers the remaining bytes.
        if count >= 8 { return difference == 0 && word(at: count - 8) == other.word(at: count - 8) }
        for position in offset..<count { difference |= UInt64(self[position] ^ other[position]) }
        return difference == 0
    }

    /// The position of the first byte at or after `start` that is a quote, a backslash, or not printable ASCII.
    fileprivate func endOfPrintableText(from start: Int) -> Int {
        // Multiplying a byte by this repeats it in all eight bytes of a word.
        let ones: UInt64 = 0x0101_0101_0101_0101
        var offset = start
        while offset + 8 <= count {
            let word = word(at: offset)
            // Together, these masks set the high bit of the first such byte and of no earlier byte.
            let quotes = (word ^ (ones &* 0x22)) &- ones
            let backslashes = (word ^ (ones &* 0x5C)) &- ones
            let controls = word &- (ones &* 0x20)
            let aboveTilde = word | (word &+ ones)
            let found = (quotes | backslashes | controls | aboveTilde) & (ones &* 0x80)
            if found != 0 { return offset + found.trailingZeroBitCount / 8 }
            offset += 8
        }
        while offset < count, Self.isPlainText(self[offset]) { offset += 1 }
        return offset
    }

    @inline(__always)
    private static func isPlainText(_ byte: UInt8) -> Bool {
        let isPrintable: Bool = byte >= 0x20 && byte < 0x7F
        return isPrintable && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
    }

    @inline(__always)
    private func word(at offset: Int) -> UInt64 {
        // The load is bounds-checked. It is marked unsafe because it can load any type, but every bit pattern is a
        // valid `UInt64`.
        unsafe bytes.unsafeLoadUnaligned(fromByteOffset: offset, as: UInt64.self).littleEndian
    }
}
