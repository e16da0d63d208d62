/// Decodes text and removes artifacts that editors, mail clients and browsers add.
package enum PlainText {
    /// The encodings that are recognized.
    enum Encoding: CaseIterable {
        case utf8
        case utf16LittleEndian
        case utf16BigEndian

        var byteOrderMark: [UInt8] {
            switch self {
            case .utf8: [0xEF, 0xBB, 0xBF]
            case .utf16LittleEndian: [0xFF, 0xFE]
            case .utf16BigEndian: [0xFE, 0xFF]
            }
        }

        /// Returns nil if the bytes do not start with a byte order mark.
        static func marked(in bytes: [UInt8]) -> Encoding? {
            allCases.first { bytes.starts(with: $0.byteOrderMark) }
        }

        /// Guesses the encoding of text without a byte order mark. It is UTF-16 if exactly one of the first two bytes is
        /// zero.
        static func guessed(from bytes: [UInt8]) -> Encoding {
            guard bytes.count >= 2, (bytes[0] == 0) != (bytes[1] == 0) else { return .utf8 }
            return bytes[1] == 0 ? .utf16LittleEndian : .utf16BigEndian
        }

        func decode(_ bytes: ArraySlice<UInt8>) -> String {
            switch self {
            case .utf8: String(decoding: bytes, as: UTF8.self)
            case .utf16LittleEndian: PlainText.utf16(bytes, isLittleEndian: true)
            case .utf16BigEndian: PlainText.utf16(bytes, isLittleEndian: false)
            }
        }
    }

    /// Decodes UTF-8 or UTF-16, with or without a byte order mark. Invalid bytes become U+FFFD, which no parser in this
    /// module accepts as part of a value.
    package static func of(_ bytes: [UInt8]) -> String {
        if let encoding = Encoding.marked(in: bytes) {
            return encoding.decode(bytes.dropFirst(encoding.byteOrderMark.count))
        }
        let couldBeUTF16: Bool = bytes.count.isMultiple(of: 2)
        let encoding: Encoding = couldBeUTF16 ? .guessed(from: bytes) : .utf8
        return encoding.decode(bytes[...])
    }

    /// Returns a line that was saved by an editor, without the byte order mark and trailing line breaks. Binary data
    /// and text in a legacy encoding only lose their trailing line breaks.
    package static func line(_ bytes: [UInt8]) -> [UInt8] {
        let line = withoutTrailingLineBreaks(Array(of(bytes).utf8))
        // Random bytes decode to control or replacement characters in any encoding.
        let isText = String(decoding: line, as: UTF8.self).unicodeScalars.allSatisfy {
            $0 != "\u{FFFD}" && $0.properties.generalCategory != .control
        }
        return isText ? line : withoutTrailingLineBreaks(bytes)
    }

    private static func withoutTrailingLineBreaks(_ line: [UInt8]) -> [UInt8] {
        guard let last = line.lastIndex(where: { $0 != UInt8(ascii: "\n") && $0 != UInt8(ascii: "\r") }) else {
            return []
        }
        return Array(line[...last])
    }

    private static func utf16(_ bytes: ArraySlice<UInt8>, isLittleEndian: Bool) -> String {
        let units = stride(from: bytes.startIndex, to: bytes.endIndex - 1, by: 2).map { index in
            let first = UInt16(bytes[index])
            let second = UInt16(bytes[index + 1])
            return isLittleEndian ? second << 8 | first : first << 8 | second
        }
        return String(decoding: units, as: UTF16.self)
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
