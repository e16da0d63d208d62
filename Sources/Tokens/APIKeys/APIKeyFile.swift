internal import Intake
package import JOSE
internal import TrustStore

/// Reads a JSON Lines or CSV file of API keys piece by piece, and checks every entry.
package struct APIKeyFile: Sendable {
    package struct Flaw: Error, Equatable, Sendable {
        package let line: Int
        package let message: String
    }

    /// The format is chosen once this much has been read.
    private static let startBytes: Int = 1_024
    /// A file in UTF-16 is decoded as a whole. That of the most keys that a cluster stores is about half as large.
    static let utf16BytesMax: Int = 1 << 30
    /// A longer heading is not shown, because it could be a key.
    private static let headingLengthMax: Int = 24
    /// The first byte of U+FFFD in UTF-8. Searching for it is much cheaper than searching for the character.
    private static let replacementLeadByte: UInt8 = 0xEF
    private static let escapingAdvice: String =
        "backslashes may have been doubled, as mysql and COPY in text format do; export CSV with `psql --csv`, or JSON_OBJECT rows with `mysql --raw --skip-column-names`"

    /// The values of the fields that an entry does not have.
    private let defaults: JSONObject
    private let secondsMax: Int64
    private let now: Int64
    /// The beginning of the file, which is collected until the format is chosen.
    private var start: [UInt8] = []
    /// Nil until the format is chosen.
    private var rows: DelimitedRows?
    private var isJSON: Bool = false
    /// The names in the header of a CSV file. Empty until the header has been read.
    private var columns: [String] = []
    private var batches = APIKeyBatches()

    /// - Parameter secondsMax: the longest lifetime of a key. Zero means no limit.
    package init(defaults: JSONObject = [:], secondsMax: Int64, now: Int64) {
        self.defaults = defaults
        self.secondsMax = secondsMax
        self.now = now
    }

    package mutating func read(_ piece: [UInt8]) throws(Flaw) { try read(piece, isLast: false) }

    package mutating func finish() throws(Flaw) -> APIKeyBatches {
        try read([], isLast: true)
        try batches.sort()
        return batches
    }

    private mutating func read(_ piece: [UInt8], isLast: Bool) throws(Flaw) {
        rows?.append(piece, isComplete: isLast)
        if rows == nil {
            start += piece
            guard start.count <= Self.utf16BytesMax else {
                throw flaw("the file is too large for UTF-16; save it as UTF-8")
            }
            guard isLast || (start.count >= Self.startBytes && !PlainText.hasUTF16Mark(start)) else { return }
            let text: [UInt8] = try Self.utf8(exchange(&start, with: []))
            isJSON = Self.beginsLikeJSON(text)
            rows = DelimitedRows(text, isComplete: isLast)
        }
        while let entry: JSONObject = try nextEntry() { try add(entry) }
    }

    /// Invalid UTF-8 is reported later, with its line.
    private static func utf8(_ start: [UInt8]) throws(Flaw) -> [UInt8] {
        guard PlainText.hasUTF16Mark(start) || start.contains(0) else {
            return Array(start.trimmingPrefix("\u{FEFF}".utf8))
        }
        do throws(PlainText.EncodingError) {
            return Array(try PlainText.of(start).utf8)
        } catch {
            throw Flaw(line: 1, message: error.description)
        }
    }

    private static func beginsLikeJSON(_ text: [UInt8]) -> Bool {
        let firstVisibleByte: UInt8? = text.first { $0 > UInt8(ascii: " ") }
        return firstVisibleByte == UInt8(ascii: "{") || firstVisibleByte == UInt8(ascii: "[")
    }

    /// Returns nil if the text that has been read has no further complete entry.
    private mutating func nextEntry() throws(Flaw) -> JSONObject? {
        if isJSON { return try nextLine() }
        return try nextRow()
    }

    private mutating func add(_ row: JSONObject) throws(Flaw) {
        var entry: JSONObject = row
        for member in defaults.members {
            let isMissing = (entry[member.name] ?? .null) == .null
            if isMissing { entry[member.name] = member.value }
        }
        do throws(JSONFieldError) {
            for member in row.members where mayNeedConversion(member) {
                if let value: JSON = try ExportedValue.converted(member.value, in: member.name) {
                    entry[member.name] = value
                }
            }
            let key: ImportAPIKeys.Key = try APIKeyEntry.key(.object(entry), secondsMax: secondsMax, now: now)
            let bytes: [UInt8] = JSON.object(entry).encoded()
            if bytes.contains(Self.replacementLeadByte) { try checkEncoding(of: entry) }
            noteLifetime(of: key)
            batches.add(key, keyID: APIKeyEntry.keyID(of: .object(entry), key), encoded: bytes, line: rows?.line ?? 0)
        } catch {
            throw flaw(error.message)
        }
        guard batches.count <= StateLimits.namedTokensMax else {
            throw flaw("a cluster stores at most \(StateLimits.namedTokensMax) keys")
        }
    }

    /// In JSON, a single audience can contain a space, so it must not be split into words.
    private func mayNeedConversion(_ member: JSONObject.Member) -> Bool {
        guard isJSON, member.name == "audience" else { return true }
        return member.value.stringValue?.hasPrefix("[") == true
    }

    /// A replacement character is harmless in a name or in metadata. In any other field, it can identify something else.
    /// Credence stores such values and exports them as JSON, so in that format the row is only recorded for a warning.
    private mutating func checkEncoding(of entry: JSONObject) throws(JSONFieldError) {
        let hasDamagedIdentifier: Bool = entry.members.contains {
            !["name", "metadata"].contains($0.name) && $0.value.encodedString.unicodeScalars.contains("\u{FFFD}")
        }
        let isIntact: Bool = rows?.isRowValidUTF8 == true && !hasDamagedIdentifier
        guard isJSON || isIntact else {
            throw JSONFieldError(field: "", "must be valid UTF-8; export the file in that encoding")
        }
        if hasDamagedIdentifier { batches.possiblyDamagedLine = batches.possiblyDamagedLine ?? rows?.line }
    }

    private mutating func noteLifetime(of key: ImportAPIKeys.Key) {
        do throws(JSONFieldError) {
            try APIKeyEntry.checkLifetime(of: key, secondsMax: secondsMax, now: now)
        } catch {
            batches.excessiveLifetime = batches.excessiveLifetime ?? flaw(error.message)
        }
    }

    /// Rejects a row whose backslashes were evidently escaped. The first doubtful row is recorded for a warning.
    private mutating func check(_ escaping: BackslashEscaping) throws(Flaw) {
        switch escaping {
        case .absent: break
        case .possible: batches.possiblyEscapedLine = batches.possiblyEscapedLine ?? rows?.line
        case .evident: throw flaw(Self.escapingAdvice)
        }
    }

    private func flaw(_ message: String) -> Flaw { Flaw(line: rows?.line ?? 0, message: message) }

    // MARK: JSON Lines

    private mutating func nextLine() throws(Flaw) -> JSONObject? {
        let text: ArraySlice<UInt8>?
        do throws(DelimitedRows.Flaw) { text = try rows?.nextWholeLine() } catch { throw flaw("\(error)") }
        guard let text else { return nil }
        if let object: JSONObject = (try? JSON(parsing: text))?.objectValue {
            try check(BackslashEscaping(jsonLine: text, subject: object["subject"]?.stringValue))
            return object
        }
        guard String(validating: text, as: UTF8.self) != nil else { throw flaw(PlainText.EncodingError().description) }
        let isEscaped: Bool = text.first == UInt8(ascii: "{") && text.contains(#"\\""#.utf8)
        throw flaw(
            isEscaped ? Self.escapingAdvice : "each line must be one JSON object; `jq -c '.[]'` converts a JSON array")
    }

    // MARK: CSV

    private mutating func nextRow() throws(Flaw) -> JSONObject? {
        if columns.isEmpty {
            guard let header: [String] = try nextCells() else { return nil }
            columns = try columns(in: header)
        }
        guard let cells: [String] = try nextCells() else { return nil }
        guard cells.count >= columns.count, cells.dropFirst(columns.count).allSatisfy(\.isEmpty) else {
            throw flaw("the row has \(cells.count) values, but the header has \(columns.count) columns")
        }
        var entry = JSONObject()
        for (column, cell) in zip(columns, cells) {
            let isPadded = cell.utf8.first == UInt8(ascii: " ") || cell.utf8.last == UInt8(ascii: " ")
            let text: String = isPadded ? PlainText.trimmed(cell) : cell
            // These are the ways in which databases write a missing value.
            let isMissing: Bool = text.isEmpty || text == "\\N" || text == "NULL"
            entry[column] = isMissing ? .null : .string(text)
        }
        if rows?.separator == UInt8(ascii: "\t") {
            // The hash columns are skipped, because PostgreSQL writes binary values with the prefix `\x`.
            let texts: [String] = entry.members.filter { !$0.name.hasPrefix("sha") }.compactMap(\.value.stringValue)
            try check(BackslashEscaping(tabSeparated: texts, subject: entry["subject"]?.stringValue))
        }
        return entry
    }

    private mutating func nextCells() throws(Flaw) -> [String]? {
        let cells: [String]?
        do throws(DelimitedRows.Flaw) { cells = try rows?.next() } catch { throw flaw("\(error)") }
        if let cells, cells.count == 1, Self.isTableDecoration(cells[0]) {
            throw flaw(
                "this is a table that was formatted for reading; export it with `psql --csv`, `mysql --batch` or `sqlite3 -header -csv`"
            )
        }
        return cells
    }

    /// Whether this is the rule below the header of a formatted table, or the row count after it.
    private static func isTableDecoration(_ line: String) -> Bool {
        line.contains("-+-") || line.hasSuffix(" rows)") || line == "(1 row)"
    }

    /// An unknown column is an error, because it could say that a key is revoked or disabled.
    private func columns(in header: [String]) throws(Flaw) -> [String] {
        var names: [String] = header.map(Self.fieldName)
        while names.last == "" { names.removeLast() }
        for (offset, name) in names.enumerated() {
            guard APIKeyEntry.fieldNames.contains(name) else {
                throw unknownColumn(at: offset, in: header)
            }
            guard !names.prefix(offset).contains(name) else { throw flaw("the column \(name) appears twice") }
        }
        guard !names.isEmpty else { throw flaw("the first row must name the columns") }
        return names
    }

    /// Spreadsheets have headings such as `Expires At`.
    private static func fieldName(_ heading: String) -> String {
        String(PlainText.trimmed(PlainText.visible(heading)).lowercased().map { $0 == " " || $0 == "-" ? "_" : $0 })
    }

    /// Without a header, the first row has a key. A cell is therefore shown only if the row is clearly a header.
    private func unknownColumn(at offset: Int, in header: [String]) -> Flaw {
        let known: String = APIKeyEntry.fieldNames.joined(separator: ", ")
        let isHeader: Bool = header.map(Self.fieldName).contains(where: APIKeyEntry.fieldNames.contains)
        let heading: String = PlainText.trimmed(PlainText.visible(header[offset]))
        let isWord: Bool =
            heading.count <= Self.headingLengthMax && heading.allSatisfy { $0.isLetter || " _-".contains($0) }
        guard isHeader else {
            return flaw(
                "column \(offset + 1) has an unknown name; the first row must name columns from this list: \(known)")
        }
        return flaw(
            "column \(offset + 1) has an unknown name\(isWord ? " (\"\(heading)\")" : ""); rename it to one of \(known), "
                + "or leave it out of the query or delete it from the file")
    }
}
