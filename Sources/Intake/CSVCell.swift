import Notation

/// Writes one cell of a CSV file (RFC 4180). A list can have millions, so this is in an optimized module.
package enum CSVCell {
    /// Replaces control characters, and keeps a spreadsheet from evaluating the text.
    package static func of(_ text: String) -> String {
        let printable: String = PrintableText.of(text)
        let safe: String = isFormula(printable) ? "'" + printable : printable
        // Bytes, not characters: a comma or a quote followed by a combining mark is still a delimiter.
        guard safe.utf8.contains(where: needsQuotes) else { return safe }
        return "\"" + safe.unicodeScalars.map { $0 == "\"" ? "\"\"" : String($0) }.joined() + "\""
    }

    private static func needsQuotes(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case ",", ";", "\"", " ": true
        default: false
        }
    }

    /// Whether a spreadsheet would evaluate the cell (OWASP, "CSV Injection").
    ///
    /// Negative numbers and IDs that start with a hyphen stay unchanged: scripts read them, and they cannot call a function.
    private static func isFormula(_ text: String) -> Bool {
        guard let first = text.unicodeScalars.first(where: { !$0.properties.isWhitespace }) else { return false }
        if first == "-", Double(text)?.isFinite == true || TokenIDText.isStandard(text) { return false }
        return "=+-@＝＋－＠".unicodeScalars.contains(first)
    }
}
