internal import FoundationEssentials

/// Decodes text and removes artifacts that editors, mail clients and browsers add.
package enum PlainText {
    package struct EncodingError: Error, Equatable, CustomStringConvertible {
        package var description: String {
            "the text is not in UTF-8, or in UTF-16 with a byte order mark; save it as UTF-8"
        }

        package init() {}
    }

    /// Japanese in UTF-16 can have shorter runs of bytes that are all ASCII, but they have no field or item of YAML.
    private static let insertedBytesMin: Int = 64
    private static let asciiText: ByteClass = ByteClass { (0x20...0x7E).contains($0) || "\t\r\n".utf8.contains($0) }

    package static func hasUTF16Mark(_ bytes: [UInt8]) -> Bool {
        bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF])
    }

    /// Decodes UTF-8, or UTF-16 with a byte order mark.
    package static func of(_ bytes: [UInt8]) throws(EncodingError) -> String {
        let isUTF16: Bool = hasUTF16Mark(bytes)
        // The zeros of unmarked UTF-16 and of UTF-32 are valid characters.
        guard !isUTF16 || isOnlyUTF16(bytes), let text = String(bytes: bytes, encoding: isUTF16 ? .utf16 : .utf8),
            !text.utf8.contains(0)
        else { throw EncodingError() }
        return text
    }

    /// Foundation would ignore an incomplete code unit, and read inserted lines of ASCII as other characters.
    private static func isOnlyUTF16(_ bytes: [UInt8]) -> Bool {
        let hasAppendedLine: Bool = bytes.last == UInt8(ascii: "\n") && bytes.dropLast().last != 0
        // In UTF-16, a line break has a zero beside it, so it is at one end of a run.
        let hasInsertedText: Bool = asciiText.runs(in: bytes[...], lengthMin: "a: b".utf8.count).contains { run in
            let hasLineBreak: Bool = run.dropFirst().dropLast().contains(UInt8(ascii: "\n"))
            let hasField: Bool = run.dropLast().contains(UInt8(ascii: "\n")) && !run.positions(of: ": ").isEmpty
            let hasItem: Bool = ["\n  ", "\n- "].contains { !run.positions(of: $0).isEmpty }
            return (hasLineBreak && run.count >= insertedBytesMin) || hasField || hasItem
        }
        return bytes.count.isMultiple(of: 2) && !hasAppendedLine && !hasInsertedText
    }

    /// For a search for ASCII, such as a PEM block or a secret. It is found in any encoding, and in a mixture of them.
    package static func searchable(_ bytes: [UInt8]) -> String {
        (try? of(bytes)) ?? String(decoding: bytes.filter { (1..<0xFE).contains($0) }, as: UTF8.self)
    }

    /// Replaces every Unicode space with an ASCII space and removes zero-width characters. Windows puts such characters
    /// before a fingerprint, and browsers insert them where a long word wraps.
    package static func visible(_ text: String) -> String {
        // Most input is ASCII and needs no changes.
        guard !text.utf8.allSatisfy({ $0 < 0x80 }) else { return text }
        var scalars = String.UnicodeScalarView()
        for scalar in text.unicodeScalars {
            switch scalar.properties.generalCategory {
            case .spaceSeparator: scalars.append(" ")
            case .format: continue
            case .lineSeparator, .paragraphSeparator: scalars.append("\n")
            default: scalars.append(scalar)
            }
        }
        return String(scalars)
    }

    /// Removes leading and trailing whitespace.
    package static func trimmed(_ text: some StringProtocol) -> String {
        var rest = text[...]
        while let first = rest.first, first.isWhitespace { rest.removeFirst() }
        while let last = rest.last, last.isWhitespace { rest.removeLast() }
        return String(rest)
    }
}
