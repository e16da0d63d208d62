internal import FoundationEssentials

/// The passphrase in a file. Stored keystores and backups depend on this result, so it must never change.
package enum PassphraseFile {
    /// Text loses its byte order mark and its trailing line breaks. Binary data and text in a legacy encoding only lose the
    /// line breaks.
    package static func passphrase(in bytes: [UInt8]) -> [UInt8] {
        guard let text: String = text(of: bytes) else { return withoutLineBreaks(bytes) }
        let line: [UInt8] = withoutLineBreaks(Array(text.utf8))
        // Random bytes decode to control or replacement characters in any encoding.
        let isText: Bool = String(decoding: line, as: UTF8.self).unicodeScalars.allSatisfy {
            $0 != "\u{FFFD}" && $0.properties.generalCategory != .control
        }
        return isText ? line : withoutLineBreaks(bytes)
    }

    package static func text(of bytes: [UInt8]) -> String? { String(bytes: bytes, encoding: encoding(of: bytes)) }

    private static func encoding(of bytes: [UInt8]) -> String.Encoding {
        if PlainText.hasUTF16Mark(bytes) { return .utf16 }
        guard bytes.count >= 2, bytes.count.isMultiple(of: 2), (bytes[0] == 0) != (bytes[1] == 0) else { return .utf8 }
        return bytes[1] == 0 ? .utf16LittleEndian : .utf16BigEndian
    }

    private static func withoutLineBreaks(_ line: [UInt8]) -> [UInt8] {
        line.dropLast(line.reversed().prefix(while: "\r\n".utf8.contains).count)
    }
}
