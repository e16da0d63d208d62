/// Makes untrusted text safe for a terminal or a log line.
package enum PrintableText {
    /// Replaces control characters, formatting characters and line breaks with U+FFFD.
    package static func of(_ text: String) -> String {
        if isPrintableASCII(text.utf8.span) { return text }
        return String(String.UnicodeScalarView(text.unicodeScalars.map(printable)))
    }

    private static func printable(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
        switch scalar.properties.generalCategory {
        case .control, .format, .lineSeparator, .paragraphSeparator: "\u{FFFD}"
        default: scalar
        }
    }

    private static func isPrintableASCII(_ bytes: Span<UInt8>) -> Bool {
        for index in bytes.indices where !(0x20..<0x7F).contains(bytes[index]) { return false }
        return true
    }
}
