/// Reverses one level of the escapes that URLs, JSON, shells, logs, HTML and mail use, and removes terminal colors.
///
/// It does not know which of them a text uses, so it reverses all. Anything that is not a valid escape stays as it is.
enum TextEscapes {
    private struct Escape {
        /// The number of bytes that the escape takes.
        let length: Int
        /// Nil if it stands for nothing.
        let byte: UInt8?
    }

    private static let asciiEscape: UInt8 = 0x1B
    private static let space = UInt8(ascii: " ")
    private static let openers = ByteClass("\0\u{1B}%\\&#=<")
    private static let colorParameters = ByteClass("0123456789;?")
    private static let punctuation = ByteClass(" !\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~")
    private static let controlLetters: [UInt8: UInt8] = [
        UInt8(ascii: "n"): 0x0A, UInt8(ascii: "r"): 0x0D, UInt8(ascii: "t"): 0x09, UInt8(ascii: "b"): 0x08,
        UInt8(ascii: "f"): 0x0C, UInt8(ascii: "e"): asciiEscape, UInt8(ascii: "E"): asciiEscape,
    ]
    private static let entities: KeyValuePairs<String, Unicode.Scalar> = [
        "&quot;": "\"", "&apos;": "'", "&amp;": "&", "&lt;": "<", "&gt;": ">", "&nbsp;": " ",
        "<br>": "\n", "<br/>": "\n", "<br />": "\n",
    ]
    /// Enough for the number of any character.
    private static let entityDigitsMax: Int = 7

    /// Returns nil if the text has no escapes. Otherwise the result is shorter than the text.
    static func reversed(in text: ArraySlice<UInt8>) -> [UInt8]? {
        var plain: [UInt8] = []
        var copiedUpTo: Int = text.startIndex
        for position in text.indices where position >= copiedUpTo && openers.contains(text[position]) {
            guard let escape: Escape = escape(startOf: text[position...]) else { continue }
            plain += text[copiedUpTo..<position]
            if let byte: UInt8 = escape.byte { plain.append(byte) }
            copiedUpTo = position + escape.length
        }
        guard copiedUpTo != text.startIndex else { return nil }
        return plain + text[copiedUpTo...]
    }

    private static func escape(startOf text: ArraySlice<UInt8>) -> Escape? {
        switch text.first {
        // Text in UTF-16 has a zero beside each ASCII character.
        case 0: Escape(length: 1, byte: nil)
        case asciiEscape: color(startOf: text)
        case UInt8(ascii: "%"): number(in: text, after: 1, digitCount: 2, radix: 16)
        case UInt8(ascii: "\\"): backslashEscape(startOf: text)
        case UInt8(ascii: "&"), UInt8(ascii: "<"): entity(startOf: text)
        // rsyslog writes a control character as `#` and three octal digits.
        case UInt8(ascii: "#") where text.starts(with: "#0".utf8): number(in: text, after: 1, digitCount: 3, radix: 8)
        // Other quoted-printable escapes are ignored, because `=` and two digits are mostly an assignment.
        case UInt8(ascii: "=") where text.starts(with: "=3D".utf8): Escape(length: 3, byte: UInt8(ascii: "="))
        default: nil
        }
    }

    /// A sequence such as `ESC [1;31m` has parameters and one final character.
    private static func color(startOf text: ArraySlice<UInt8>) -> Escape? {
        guard text.dropFirst().first == UInt8(ascii: "[") else { return nil }
        let parameterCount: Int = text.dropFirst(2).prefix(while: colorParameters.contains).count
        return Escape(length: min(parameterCount + 3, text.count), byte: nil)
    }

    private static func backslashEscape(startOf text: ArraySlice<UInt8>) -> Escape? {
        guard let next: UInt8 = text.dropFirst().first else { return nil }
        if punctuation.contains(next) { return Escape(length: 2, byte: next) }
        if let control: UInt8 = controlLetters[next] { return Escape(length: 2, byte: control) }
        return switch next {
        case UInt8(ascii: "x"): number(in: text, after: 2, digitCount: 2, radix: 16)
        case UInt8(ascii: "u"): number(in: text, after: 2, digitCount: 4, radix: 16, isCharacter: true)
        default: number(in: text, after: 1, digitCount: 3, radix: 8)
        }
    }

    private static func entity(startOf text: ArraySlice<UInt8>) -> Escape? {
        guard text.starts(with: "&#".utf8) else {
            guard let (name, character) = entities.first(where: { text.starts(with: $0.key.utf8) }) else { return nil }
            return Escape(length: name.utf8.count, byte: UInt8(ascii: character))
        }
        let isHex: Bool = text.starts(with: "&#x".utf8)
        let prefixCount: Int = isHex ? 3 : 2
        let rest: ArraySlice<UInt8> = text.dropFirst(prefixCount).prefix(entityDigitsMax + 1)
        guard let end: Int = rest.firstIndex(of: UInt8(ascii: ";")), end > rest.startIndex else { return nil }
        let escape: Escape? = number(
            in: text, after: prefixCount, digitCount: end - rest.startIndex, radix: isHex ? 16 : 10, isCharacter: true)
        return escape.map { Escape(length: $0.length + 1, byte: $0.byte) }
    }

    /// - Parameter isCharacter: True for a code point, and false for a byte. Secrets are ASCII, so any other character
    ///   becomes a space.
    private static func number(
        in text: ArraySlice<UInt8>, after prefixCount: Int, digitCount: Int, radix: Int, isCharacter: Bool = false
    ) -> Escape? {
        let digits: ArraySlice<UInt8> = text.dropFirst(prefixCount).prefix(digitCount)
        guard digits.count == digitCount, !digits.contains(where: punctuation.contains),
            let value = UInt32(String(decoding: digits, as: UTF8.self), radix: radix)
        else { return nil }
        let fits: Bool = value <= (isCharacter ? 0x7F : 0xFF)
        return Escape(length: prefixCount + digitCount, byte: fits ? UInt8(value) : space)
    }
}
