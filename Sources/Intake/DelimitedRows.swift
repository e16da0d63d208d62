/// Reads the rows of a CSV file (RFC 4180) as databases and spreadsheets export it.
///
/// The separator is a comma, a semicolon, a tab or a vertical bar, whichever comes first in the first row. Lines may end
/// with LF, CRLF or CR. Rows without any text are skipped.
package struct DelimitedRows: Sendable {
    package enum Flaw: Error, Equatable, Sendable {
        case unclosedQuote
        case textAfterQuote
        case rowTooLong
    }

    package static let rowBytesMax: Int = 64 << 10

    private static let quote = UInt8(ascii: "\"")
    private static let separators = [UInt8](",;\t|".utf8)

    private var bytes: [UInt8]
    private var isComplete: Bool
    package private(set) var separator: UInt8?
    private var position: Int = 0
    private var nextLine: Int = 1
    /// The line on which the latest row begins, counted from 1.
    package private(set) var line: Int = 1
    /// False if `next` has replaced invalid bytes in the latest row.
    package private(set) var isRowValidUTF8: Bool = true

    /// - Parameter bytes: UTF-8, without a byte order mark.
    package init(_ bytes: [UInt8], isComplete: Bool = true) {
        self.bytes = bytes
        self.isComplete = isComplete
        // Excel reads and writes this hint.
        if bytes.starts(with: "sep=".utf8), bytes.count > 5, Self.isLineEnd(bytes[5]) {
            separator = bytes[4]
            position = 5
        }
    }

    /// Adds the next part of the file, and discards the rows that have been read.
    package mutating func append(_ more: [UInt8], isComplete: Bool) {
        bytes = Array(bytes[position...]) + more
        position = 0
        self.isComplete = isComplete
    }

    /// Until the file is complete, a row is read only if the longest possible one would end within the buffer.
    private var hasRow: Bool { position < bytes.count - (isComplete ? 0 : Self.rowBytesMax + 4) }

    /// The next line that is not blank, without dividing it into cells.
    package mutating func nextWholeLine() throws(Flaw) -> ArraySlice<UInt8>? {
        while hasRow {
            line = nextLine
            let text: ArraySlice<UInt8> = bytes[position...].prefix { !Self.isLineEnd($0) }
            guard text.count <= Self.rowBytesMax else { throw .rowTooLong }
            position = text.endIndex
            if position < bytes.count { skipLineEnd() }
            if text.contains(where: { $0 > UInt8(ascii: " ") }) { return text }
        }
        return nil
    }

    /// Returns nil at the end of the file, or if more of it is needed.
    package mutating func next() throws(Flaw) -> [String]? {
        while hasRow {
            line = nextLine
            let start: Int = position
            var cells: [String] = [try cell(ofRowAt: start)]
            while position < bytes.count, !Self.isLineEnd(bytes[position]) {
                separator = bytes[position]
                position += 1
                cells.append(try cell(ofRowAt: start))
            }
            if position < bytes.count { skipLineEnd() }
            isRowValidUTF8 = String(validating: bytes[start..<position], as: UTF8.self) != nil
            if cells.contains(where: { $0.utf8.contains { $0 != UInt8(ascii: " ") } }) { return cells }
        }
        return nil
    }

    /// Stops at the separator or the line end that follows the cell.
    private mutating func cell(ofRowAt rowStart: Int) throws(Flaw) -> String {
        let limit: Int = rowStart + Self.rowBytesMax
        let start: Int = position
        while position < bytes.count, !isCellEnd(bytes[position]) {
            guard position < limit else { throw .rowTooLong }
            if bytes[position] == Self.quote, bytes[start..<position].allSatisfy({ $0 == UInt8(ascii: " ") }) {
                return try quotedCell(limit: limit)
            }
            position += 1
        }
        guard position <= limit else { throw .rowTooLong }
        return String(decoding: bytes[start..<position], as: UTF8.self)
    }

    private mutating func quotedCell(limit: Int) throws(Flaw) -> String {
        var text: [UInt8] = []
        position += 1
        while true {
            guard position < min(bytes.count, limit) else { throw .unclosedQuote }
            let start: Int = position
            if Self.isLineEnd(bytes[position]) {
                skipLineEnd()
                text += bytes[start..<position]
                continue
            }
            position += 1
            if bytes[start] == Self.quote {
                guard position < bytes.count, bytes[position] == Self.quote else { break }
                position += 1
            }
            text.append(bytes[start])
        }
        while position < bytes.count, bytes[position] == UInt8(ascii: " ") { position += 1 }
        guard position <= limit else { throw .rowTooLong }
        guard position == bytes.count || isCellEnd(bytes[position]) else { throw .textAfterQuote }
        return String(decoding: text, as: UTF8.self)
    }

    private mutating func skipLineEnd() {
        position += bytes[position...].starts(with: [0x0D, 0x0A]) ? 2 : 1
        nextLine += 1
    }

    private func isCellEnd(_ byte: UInt8) -> Bool {
        Self.isLineEnd(byte) || separator.map { $0 == byte } ?? Self.separators.contains(byte)
    }

    private static func isLineEnd(_ byte: UInt8) -> Bool { byte == 0x0A || byte == 0x0D }
}

extension DelimitedRows.Flaw: CustomStringConvertible {
    package var description: String {
        switch self {
        case .unclosedQuote: "a quoted value has no closing quote"
        case .textAfterQuote: "a quoted value is followed by other text; write a quote inside a value twice"
        case .rowTooLong: "the row is longer than \(DelimitedRows.rowBytesMax) bytes"
        }
    }
}
