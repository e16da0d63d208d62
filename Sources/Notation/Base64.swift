/// Base64 with padding (RFC 4648 §4), for formats that demand it. Tokens use `Base64URL`.
package enum Base64 {
    private static let alphabet: [UInt8] = Base64Coding.alphabet(endingIn: "+/")
    private static let digitValues = Base64Coding.digitValues(of: alphabet)

    package static func encode(_ bytes: [UInt8]) -> String {
        var output: [UInt8] = []
        Base64Coding.encode(bytes.span, alphabet: alphabet.span, into: &output)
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

/// The encoding that both alphabets share.
enum Base64Coding {
    /// - Parameter last: The digits for 62 and 63.
    static func alphabet(endingIn last: String) -> [UInt8] {
        Array(("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789" + last).utf8)
    }

    /// Appends the digits without padding.
    static func encode(_ bytes: Span<UInt8>, alphabet: Span<UInt8>, into output: inout [UInt8]) {
        let digits: Span<UInt8> = alphabet.extracting(0..<64)
        output.append(addingCapacity: (bytes.count * 4 + 2) / 3) { (output: inout OutputSpan<UInt8>) in
            // Three bytes become four digits. The last group can be shorter.
            for start in stride(from: 0, to: bytes.count, by: 3) {
                let count: Int = bytes.count - start
                var group: Int = Int(bytes[start]) << 16
                if count > 1 { group |= Int(bytes[start + 1]) << 8 }
                if count > 2 { group |= Int(bytes[start + 2]) }
                output.append(digits[group >> 18])
                output.append(digits[group >> 12 & 63])
                if count > 1 { output.append(digits[group >> 6 & 63]) }
                if count > 2 { output.append(digits[group & 63]) }
            }
        }
    }

    /// Returns nil for a byte outside the alphabet, a lone last digit, or nonzero unused bits. Every byte string
    /// therefore has exactly one encoding, and no two tokens differ only in their encoding.
    ///
    /// The code does not branch on digits, because those of a token are effectively random and would cause
    /// mispredictions.
    ///
    /// - Parameter digitValues: The result of `digitValues(of:)`.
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
    static func digitValues(of alphabet: [UInt8]) -> [Int8] {
        var values = [Int8](repeating: -1, count: 256)
        for (value, digit) in alphabet.enumerated() { values[Int(digit)] = Int8(value) }
        return values
    }
}
