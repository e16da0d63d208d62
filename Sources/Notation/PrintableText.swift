/// Makes untrusted text safe for a terminal or a log line.
package enum PrintableText {
    /// Replaces control characters, formatting characters and line breaks with U+FFFD.
    package static func of(_ text: String) -> String {
        if text.isPrintableASCII { return text }
        return String(String.UnicodeScalarView(text.unicodeScalars.map(printable)))
    }

    private static func printable(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
        switch scalar.properties.generalCategory {
        case .control, .format, .lineSeparator, .paragraphSeparator: "\u{FFFD}"
        default: scalar
        }
    }
}
