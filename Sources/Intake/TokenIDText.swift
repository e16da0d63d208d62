/// A token ID as users copy it from a ticket, a spreadsheet or a query result.
///
/// The cluster does not store most tokens, so it cannot tell a mistyped ID from a real one by looking it up.
/// These checks of the format prevent a revocation that succeeds and matches no token.
package enum TokenIDText {
    /// Limits the work for a line that consists only of markup.
    package static let layersMax: Int = 8

    /// Whether the text has the format of the IDs that Credence assigns: 16 or 32 bytes in base64url.
    package static func isStandard(_ text: String) -> Bool { isStandard(bytes: text.utf8) }

    /// Removes white space, quotes, Markdown and list punctuation around an ID.
    package static func unwrapped(_ text: String) -> String {
        guard !isBare(text), !isStandard(text) else { return text }
        var current = PlainText.trimmed(PlainText.visible(text))
        for _ in 0..<layersMax {
            guard !isStandard(current), let inner = withoutOuterLayer(current[...]) else { break }
            current = PlainText.trimmed(inner)
        }
        return current
    }

    /// Whether the text is quoted, or is a standard ID with other text around it. Such a text matches no token.
    package static func hasSurroundingText(_ text: String) -> Bool {
        guard !isBare(text), !isStandard(text) else { return false }
        if let first = text.first, "\"'`".contains(first), text.last == first { return true }
        return isStandard(unwrapped(text))
            || text.utf8.split(whereSeparator: separators.contains).contains { isStandard(bytes: $0) }
    }

    /// True for the IDs that programs usually send, such as UUIDs. A leading underscore could be Markdown.
    private static func isBare(_ text: String) -> Bool {
        text.utf8.first != UInt8(ascii: "_") && text.utf8.allSatisfy(isBase64URL)
    }

    private static let separators = Array(",;|=\"'`*()[]<> \t".utf8)

    private static let pairs: [(open: Character, close: Character)] = [
        ("\"", "\""), ("'", "'"), ("`", "`"), ("*", "*"), ("_", "_"), ("|", "|"), ("(", ")"), ("[", "]"), ("<", ">"),
        ("“", "”"), ("‘", "’"), ("„", "“"), ("«", "»"),
    ]

    /// Removes one trailing separator, list marker or pair of enclosing marks. Returns nil if there is none.
    private static func withoutOuterLayer(_ text: Substring) -> Substring? {
        guard let first = text.first, let last = text.last else { return nil }
        if last == "," || last == ";" { return text.dropLast() }
        let hasBullet: Bool = "-*+•>".contains(first) && text.dropFirst().first == " "
        if hasBullet { return text.dropFirst(2) }
        let number = text.prefix { $0.isASCII && $0.isNumber }
        let isNumberedItem: Bool = !number.isEmpty && text.dropFirst(number.count).hasPrefix(". ")
        if isNumberedItem { return text.dropFirst(number.count + 2) }
        let isEnclosed: Bool = text.count > 1 && pairs.contains { $0.open == first && $0.close == last }
        if isEnclosed { return text.dropFirst().dropLast() }
        // Spreadsheets mark a cell as text with a leading apostrophe.
        return first == "'" ? text.dropFirst() : nil
    }

    private static func isStandard(bytes: some Collection<UInt8>) -> Bool {
        // The last character has unused bits, which are zero. Most words of the same length fail this check.
        let endings: String
        switch bytes.count {
        case 22: endings = "AQgw"
        case 43: endings = "AEIMQUYcgkosw048"
        default: return false
        }
        return bytes.suffix(1).allSatisfy(endings.utf8.contains) && bytes.allSatisfy(isBase64URL)
    }

    private static func isBase64URL(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "a"..."z", "A"..."Z", "0"..."9", "-", "_": true
        default: false
        }
    }
}
