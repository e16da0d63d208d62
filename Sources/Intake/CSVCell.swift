package import JOSE
import Notation

/// Writes the cells of a CSV file (RFC 4180). A list can have millions, so this is in an optimized module.
package enum CSVCell {
    private static let quote: UInt8 = UInt8(ascii: "\"")
    private static let lineBytesUsual: Int = 256

    /// The cells of one row, separated by commas.
    package static func line<Row>(of row: Row, columns: [(Row) -> JSON?]) -> String {
        var line: [UInt8] = []
        line.reserveCapacity(lineBytesUsual)
        for position in columns.indices {
            if position > 0 { line.append(UInt8(ascii: ",")) }
            append(text(of: columns[position](row)), to: &line)
        }
        return String(decoding: line, as: UTF8.self)
    }

    package static func of(_ value: JSON?) -> String {
        var cell: [UInt8] = []
        append(text(of: value), to: &cell)
        return String(decoding: cell, as: UTF8.self)
    }

    /// A list of strings is separated by commas. Any other list, and an object, is written as JSON.
    private static func text(of value: JSON?) -> String {
        switch value {
        case nil, .null: ""
        case .string(let text): text
        case .array(let elements) where elements.allSatisfy { $0.stringValue != nil }:
            elements.compactMap(\.stringValue).joined(separator: ",")
        case let other?: other.encodedString
        }
    }

    /// Replaces control characters, and keeps a spreadsheet from evaluating the text.
    private static func append(_ text: String, to line: inout [UInt8]) {
        let printable: String = PrintableText.of(text)
        let safe: String = isFormula(printable) ? "'" + printable : printable
        // Bytes, not characters: a comma or a quote followed by a combining mark is still a delimiter.
        guard needsQuotes(safe.utf8.span) else { return line.append(contentsOf: safe.utf8) }
        line.append(quote)
        for byte in safe.utf8 {
            if byte == quote { line.append(quote) }
            line.append(byte)
        }
        line.append(quote)
    }

    private static func needsQuotes(_ bytes: Span<UInt8>) -> Bool {
        for position in bytes.indices {
            switch Unicode.Scalar(bytes[position]) {
            case ",", ";", "\"", " ": return true
            default: continue
            }
        }
        return false
    }

    /// Whether a spreadsheet would evaluate the cell (OWASP, "CSV Injection").
    ///
    /// Negative numbers and IDs that start with a hyphen stay unchanged: scripts read them, and they cannot call a function.
    private static func isFormula(_ text: String) -> Bool {
        guard let first = text.unicodeScalars.first(where: isVisible) else { return false }
        if first == "-", Double(text)?.isFinite == true || TokenIDText.isStandard(text) { return false }
        switch first {
        case "=", "+", "-", "@", "＝", "＋", "－", "＠": return true
        default: return false
        }
    }

    /// Looking up the properties of a scalar is slow, so ASCII is decided without them.
    private static func isVisible(_ scalar: Unicode.Scalar) -> Bool {
        ("!"..."~").contains(scalar) || !scalar.properties.isWhitespace
    }
}
