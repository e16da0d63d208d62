/// Base64 with padding (RFC 4648 §4), for formats that demand it. Tokens use `Base64URL`.
package enum Base64 {
    private static let lastDigits = (UInt8(ascii: "+"), UInt8(ascii: "/"))
    private static let digitValues = Base64Coding.digitValues(last: lastDigits)

    package static func encode(_ bytes: [UInt8]) -> String {
        var output: [UInt8] = []
        Base64Coding.encode(bytes.span, last: lastDigits, into: &output)
        while output.count % 4 != 0 { output.append(UInt8(ascii: "=")) }
        return String(decoding: output, as: UTF8.self)
    }

    /// Nil unless the text is exactly what `encode` would have written.
    package static func decode(_ text: String) -> [UInt8]? {
        var digits = Array(text.utf8)[...]
        guard digits.count % 4 == 0 else { return nil }
        for _ in 0..<2 where digits.last == UInt8(ascii: "=") { digits.removeLast() }
        return Base64Coding.decode(digits.span, digitValues: digitValues.span)
    }
}

/// The encoding that both alphabets share. `last` holds an alphabet's digits for 62 and 63.
enum Base64Coding {
    typealias LastDigits = (UInt8, UInt8)

    /// Appends the digits without padding.
    static func encode(_ bytes: Span<UInt8>, last: LastDigits, into output: inout [UInt8]) {
        output.append(addingCapacity: (bytes.count * 4 + 2) / 3) { (output: inout OutputSpan<UInt8>) in
            // The lowest `bits` bits of `pending` have been read but not written yet.
            var pending: UInt32 = 0
            var bits = 0
            for index in 0..<bytes.count {
                pending = pending << 8 | UInt32(bytes[index])
                bits += 8
                while bits >= 6 {
                    bits -= 6
                    output.append(digit(for: UInt8(truncatingIfNeeded: pending >> bits) & 63, last))
                }
            }
            if bits > 0 {
                output.append(digit(for: UInt8(truncatingIfNeeded: pending << (6 - bits)) & 63, last))
            }
        }
    }

    /// Returns nil for a byte outside the alphabet, a lone last digit, or nonzero unused bits. Every byte string
    /// therefore has exactly one encoding, and no two tokens differ only in their encoding.
    ///
    /// The code does not branch on digits, because those of a token are effectively random and would cause
    /// mispredictions.
    ///
    /// - Parameter digitValues: The result of `digitValues(last:)`.
    static func decode(_ digits: Span<UInt8>, digitValues: Span<Int8>) -> [UInt8]? {
        guard digits.count % 4 != 1 else { return nil }
        let values = digitValues.extracting(0..<256)
        let groupsCount = digits.count / 8
        let byteCount = digits.count * 3 / 4
        // Eight digits decode to six bytes. They are stored as an 8-byte word, and the next store overwrites the
        // excess.
        let room = groupsCount * 6 + 8
        var bytes: [UInt8] = []
        bytes.append(addingCapacity: room) { $0.append(repeating: 0, count: room) }
        var span = bytes.mutableSpan
        // Safe: the array holds plain bytes, and each store is bounds-checked.
        var output = unsafe span.mutableBytes
        // The bitwise OR of all groups so far. It is negative if any byte was not a digit.
        var seen: Int64 = 0
        for group in 0..<groupsCount {
            seen |= decode(digits.extracting(group * 8..<group * 8 + 8), values, into: &output, at: group * 6)
        }
        seen |= decode(digits.extracting(droppingFirst: groupsCount * 8), values, into: &output, at: groupsCount * 6)
        // The unused bits are in the byte after the end of the output.
        guard seen >= 0, bytes[byteCount] == 0 else { return nil }
        bytes.removeLast(room - byteCount)
        return bytes
    }

    /// - Returns: The bits of up to eight digits, or a negative value if one of them is invalid.
    @inline(__always)
    private static func decode(
        _ group: Span<UInt8>, _ values: Span<Int8>, into output: inout MutableRawSpan, at offset: Int
    ) -> Int64 {
        var bits: Int64 = 0
        // Eight digits of 6 bits fill the lowest 48 bits, so the first digit is shifted by 42.
        for place in group.indices { bits |= Int64(values[Int(group[place])]) &<< (42 &- 6 &* place) }
        output.storeBytes(of: (bits << 16).bigEndian, toByteOffset: offset, as: Int64.self)
        return bits
    }

    /// Returns a table with the digit value of each byte, or -1 for a byte that is not a digit.
    static func digitValues(last: LastDigits) -> [Int8] {
        var values = [Int8](repeating: -1, count: 256)
        for value in UInt8(0)..<64 { values[Int(digit(for: value, last))] = Int8(value) }
        return values
    }

    private static func digit(for value: UInt8, _ last: LastDigits) -> UInt8 {
        // Arithmetic replaces the frequent branches, which random digits would mispredict.
        guard value < 62 else { return value == 62 ? last.0 : last.1 }
        // Each subtraction wraps around, and so sets the highest bit, if the value is past that group of letters.
        let isPastUppercase: UInt8 = (25 &- value) >> 7
        let isPastLowercase: UInt8 = (51 &- value) >> 7
        // In ASCII, `a` is 6 above the character after `Z`, and `0` is 75 below the character after `z`.
        return UInt8(ascii: "A") &+ value &+ 6 &* isPastUppercase &- 75 &* isPastLowercase
    }
}
