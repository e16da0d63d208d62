/// JSON escapes a character above U+FFFF as two UTF-16 surrogates, which libyaml rejects.
enum SurrogatePairs {
    private static let backslash = UInt8(ascii: "\\")
    private static let quote = UInt8(ascii: "\"")
    /// The length of `\uD83D`.
    private static let escapeBytes: Int = 6

    /// Rewrites each pair in a JSON document as YAML's `\U` escape. Any other text is returned unchanged, because a backslash is an
    /// ordinary character in most YAML scalars.
    static func rewritten(in text: String) -> String {
        let bytes: [UInt8] = Array(text.utf8)
        guard bytes.contains(backslash) else { return text }
        var result: [UInt8] = []
        var isInString: Bool = false
        var lastPunctuation: UInt8 = 0
        var position: Int = 0
        while position < bytes.count {
            let byte: UInt8 = bytes[position]
            if isInString, let scalar = pair(at: position, in: bytes) {
                let digits = String(scalar, radix: 16)
                result += ("\\U" + String(repeating: "0", count: 8 - digits.count) + digits).utf8
                position += 2 * escapeBytes
                continue
            }
            if isInString {
                isInString = byte != quote
            } else if byte == quote {
                guard "{[,:".utf8.contains(lastPunctuation) else { return text }
                isInString = true
                lastPunctuation = quote
            } else if !" \t\r\n".utf8.contains(byte) {
                guard "{}[],:0123456789+-.Etruefalsn".utf8.contains(byte) else { return text }
                lastPunctuation = byte
            }
            let end: Int = min(bytes.count, position + (byte == backslash ? 2 : 1))
            result += bytes[position..<end]
            position = end
        }
        return String(decoding: result, as: UTF8.self)
    }

    private static func pair(at position: Int, in bytes: [UInt8]) -> UInt32? {
        guard let high = unit(at: position, in: bytes), (0xD800...0xDBFF).contains(high),
            let low = unit(at: position + escapeBytes, in: bytes), (0xDC00...0xDFFF).contains(low)
        else { return nil }
        return 0x10000 + ((high - 0xD800) << 10) + (low - 0xDC00)
    }

    private static func unit(at position: Int, in bytes: [UInt8]) -> UInt32? {
        guard position + escapeBytes <= bytes.count, bytes[position] == backslash,
            bytes[position + 1] == UInt8(ascii: "u")
        else { return nil }
        return UInt32(String(decoding: bytes[(position + 2)..<(position + escapeBytes)], as: UTF8.self), radix: 16)
    }
}
