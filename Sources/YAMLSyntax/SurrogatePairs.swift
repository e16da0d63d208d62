/// JSON escapes a character above U+FFFF as two UTF-16 surrogates, which libyaml rejects.
enum SurrogatePairs {
    private static let backslash = UInt8(ascii: "\\")
    private static let quote = UInt8(ascii: "\"")
    /// The length of `\uD83D`.
    private static let escapeBytes: Int = 6

    /// Follows a JSON document closely enough to tell its strings from the rest, and JSON from other YAML.
    private struct JSONScanner {
        private(set) var isInString: Bool = false
        /// The last byte outside a string that was not whitespace. After a string, it is the quote.
        private var lastSignificantByte: UInt8 = 0

        /// Returns false if JSON cannot have this byte here. The caller skips the byte that follows a backslash.
        mutating func accept(_ byte: UInt8) -> Bool {
            if isInString {
                if byte == quote { isInString = false }
                return true
            }
            if " \t\r\n".utf8.contains(byte) { return true }
            if byte == quote {
                guard "{[,:".utf8.contains(lastSignificantByte) else { return false }
                isInString = true
            } else {
                // These are the bytes of punctuation, numbers, `true`, `false` and `null`.
                guard "{}[],:0123456789+-.Etruefalsn".utf8.contains(byte) else { return false }
            }
            lastSignificantByte = byte
            return true
        }
    }

    /// Rewrites each pair in a JSON document as YAML's `\U` escape. Any other text is returned unchanged, because a backslash is an
    /// ordinary character in most YAML scalars.
    static func rewritten(in text: String) -> String {
        let bytes: [UInt8] = Array(text.utf8)
        guard bytes.contains(backslash) else { return text }
        var result: [UInt8] = []
        var scanner = JSONScanner()
        var position: Int = 0
        while position < bytes.count {
            if scanner.isInString, let scalar = pair(at: position, in: bytes) {
                result += yamlEscape(of: scalar).utf8
                position += 2 * escapeBytes
                continue
            }
            let byte: UInt8 = bytes[position]
            guard scanner.accept(byte) else { return text }
            // An escaped byte is copied together with its backslash, so that `\"` does not end the string.
            let end: Int = min(bytes.count, position + (byte == backslash ? 2 : 1))
            result += bytes[position..<end]
            position = end
        }
        return String(decoding: result, as: UTF8.self)
    }

    private static func yamlEscape(of scalar: UInt32) -> String {
        let digits = String(scalar, radix: 16)
        return "\\U" + String(repeating: "0", count: 8 - digits.count) + digits
    }

    /// Returns the Unicode scalar of two escapes that form a surrogate pair.
    private static func pair(at position: Int, in bytes: [UInt8]) -> UInt32? {
        guard let high = unit(at: position, in: bytes), (0xD800...0xDBFF).contains(high),
            let low = unit(at: position + escapeBytes, in: bytes), (0xDC00...0xDFFF).contains(low)
        else { return nil }
        return 0x10000 + ((high - 0xD800) << 10) + (low - 0xDC00)
    }

    /// Returns the UTF-16 code unit of one `\u` escape.
    private static func unit(at position: Int, in bytes: [UInt8]) -> UInt32? {
        guard position + escapeBytes <= bytes.count, bytes[position] == backslash,
            bytes[position + 1] == UInt8(ascii: "u")
        else { return nil }
        return UInt32(String(decoding: bytes[(position + 2)..<(position + escapeBytes)], as: UTF8.self), radix: 16)
    }
}
