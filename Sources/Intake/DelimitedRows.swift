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
    private static let space = UInt8(ascii: " ")
    private static let carriageReturn = UInt8(ascii: "\r")
    private static let lineFeed = UInt8(ascii: "\n")
    private static let separators = [UInt8](",;\t|".utf8)

    private var bytes: [UInt8]
    /// Whether `bytes` reaches the end of the file.
    private var isComplete: Bool
    /// Nil until a row or a `sep=` line has determined it.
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
        // Excel reads and writes a first line such as `sep=;`, which names the separator.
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
    private var hasRow: Bool {
        let reservedBytes: Int = isComplete ? 0 : Self.rowBytesMax + 4
        return position < bytes.count - reservedBytes
    }

    /// The next line that is not blank, without dividing it into cells.
    package mutating func nextWholeLine() throws(Flaw) -> ArraySlice<UInt8>? {
        while hasRow {
            line = nextLine
            let text: ArraySlice<UInt8> = bytes[position...].prefix { !Self.isLineEnd($0) }
            guard text.count <= Self.rowBytesMax else { throw .rowTooLong }
            position = text.endIndex
            if position < bytes.count { skipLineEnd() }
            if text.contains(where: { $0 > Self.space }) { return text }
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
                // The first separator that occurs is the only one from then on.
                separator = bytes[position]
                position += 1
                cells.append(try cell(ofRowAt: start))
            }
            if position < bytes.count { skipLineEnd() }
            isRowValidUTF8 = (try? UTF8Span(validating: bytes.span.extracting(start..<position))) != nil
            let isBlank: Bool = cells.allSatisfy { cell in cell.utf8.allSatisfy { $0 == Self.space } }
            if !isBlank { return cells }
        }
        return nil
    }

    /// Stops at the separator or the line end that follows the cell.
    private mutating func cell(ofRowAt rowStart: Int) throws(Flaw) -> String {
        let limit: Int = rowStart + Self.rowBytesMax
        let start: Int = position
        // A quote opens a quoted cell only if nothing but spaces precedes it.
        var hasOnlySpaces = true
        while position < bytes.count, !isCellEnd(bytes[position]) {
            guard position < limit else { throw .rowTooLong }
            if bytes[position] == Self.quote, hasOnlySpaces { return try quotedCell(limit: limit) }
            if bytes[position] != Self.space { hasOnlySpaces = false }
            position += 1
        }
        guard position <= limit else { throw .rowTooLong }
        return String(decoding: bytes[start..<position], as: UTF8.self)
    }

    /// Starts at the opening quote. Only spaces may follow the closing quote.
    private mutating func quotedCell(limit: Int) throws(Flaw) -> String {
        let text: [UInt8] = try textUntilClosingQuote(limit: limit)
        while position < bytes.count, bytes[position] == Self.space { position += 1 }
        guard position <= limit else { throw .rowTooLong }
        guard position == bytes.count || isCellEnd(bytes[position]) else { throw .textAfterQuote }
        return String(decoding: text, as: UTF8.self)
    }

    /// Consumes both quotes. The text may span lines, and a doubled quote in it stands for one quote.
    private mutating func textUntilClosingQuote(limit: Int) throws(Flaw) -> [UInt8] {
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
                let isDoubled: Bool = position < bytes.count && bytes[position] == Self.quote
                guard isDoubled else { return text }
                position += 1
            }
            text.append(bytes[start])
        }
    }

    private mutating func skipLineEnd() {
        let isCRLF: Bool = bytes[position...].starts(with: [Self.carriageReturn, Self.lineFeed])
        position += isCRLF ? 2 : 1
        nextLine += 1
    }

    private func isCellEnd(_ byte: UInt8) -> Bool {
        if Self.isLineEnd(byte) { return true }
        guard let separator else { return Self.separators.contains(byte) }
        return byte == separator
    }

    private static func isLineEnd(_ byte: UInt8) -> Bool { byte == lineFeed || byte == carriageReturn }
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
