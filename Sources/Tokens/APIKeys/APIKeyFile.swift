internal import Intake
package import JOSE
internal import TrustStore

/// Reads a JSON Lines or CSV file of API keys.
package struct APIKeyFile: Sendable {
    package struct Flaw: Error, Equatable, Sendable {
        package let line: Int
        package let message: String
    }

    private let bytes: [UInt8]
    /// The values of the fields that an entry does not have.
    private let defaults: JSONObject
    /// Nil for JSON Lines.
    private var rows: DelimitedRows?
    private var columns: [String] = []
    private var position: Int = 0
    private var line: Int = 0

    package init(_ file: [UInt8], defaults: JSONObject = [:]) {
        bytes = Array(PlainText.of(file).utf8)
        self.defaults = defaults
        let first: UInt8? = bytes.first { $0 > UInt8(ascii: " ") }
        rows = first == UInt8(ascii: "{") || first == UInt8(ascii: "[") ? nil : DelimitedRows(bytes)
    }

    /// Checks every entry, and returns them for sending.
    ///
    /// - Parameter secondsMax: the setting `api_key_seconds_max`.
    package func check(secondsMax: Int64, now: Int64) throws(Flaw) -> APIKeyBatches {
        var file: APIKeyFile = self
        var lines: [APIKeyHash: Int] = [:]
        var batches = APIKeyBatches()
        while let entry: JSON = try file.next() {
            let hash: APIKeyHash
            do throws(JSONFieldError) {
                hash = try APIKeyEntry.key(entry, secondsMax: secondsMax, now: now).hash
            } catch {
                throw file.flaw(error.message)
            }
            if let earlier: Int = lines.updateValue(file.line, forKey: hash) {
                throw file.flaw("the hash is the same as on line \(earlier)")
            }
            guard lines.count <= StateLimits.namedTokensMax else {
                throw file.flaw("a cluster stores at most \(StateLimits.namedTokensMax) keys")
            }
            batches.add(entry, id: hash.tokenID)
        }
        batches.sort()
        return batches
    }

    private mutating func next() throws(Flaw) -> JSON? {
        guard var entry: JSONObject = rows == nil ? try nextLine() : try nextRow() else { return nil }
        for member in defaults.members where entry[member.name] ?? .null == .null { entry[member.name] = member.value }
        for member in entry.members {
            let texts: [JSON] = member.value.arrayValue ?? [member.value]
            if texts.contains(where: { $0.stringValue?.unicodeScalars.contains("\u{FFFD}") == true }) {
                throw flaw("the text is not valid UTF-8; export the file in that encoding")
            }
        }
        return .object(entry)
    }

    private func flaw(_ message: String) -> Flaw { Flaw(line: line, message: message) }

    // MARK: JSON Lines

    private mutating func nextLine() throws(Flaw) -> JSONObject? {
        while position < bytes.count {
            let text: ArraySlice<UInt8> = bytes[position...].prefix { $0 != 0x0A && $0 != 0x0D }
            position = text.endIndex + (bytes[text.endIndex...].starts(with: [0x0D, 0x0A]) ? 2 : 1)
            line += 1
            if text.allSatisfy({ $0 <= UInt8(ascii: " ") }) { continue }
            guard text.count <= DelimitedRows.rowBytesMax else { throw flaw("\(DelimitedRows.Flaw.rowTooLong)") }
            guard let object: JSONObject = (try? JSON(parsing: text))?.objectValue else {
                throw flaw("each line must be one JSON object; `jq -c '.[]'` converts a JSON array")
            }
            return object
        }
        return nil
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
            let text: String = cell.utf8.first == 0x20 || cell.utf8.last == 0x20 ? PlainText.trimmed(cell) : cell
            // These are the ways in which databases write a missing value.
            if text.isEmpty || text == "\\N" || text == "NULL" { continue }
            entry[column] = Self.value(of: text, in: column)
        }
        return entry
    }

    private mutating func nextCells() throws(Flaw) -> [String]? {
        defer { line = rows?.line ?? 0 }
        do throws(DelimitedRows.Flaw) {
            return try rows?.next()
        } catch {
            throw Flaw(line: rows?.line ?? 0, message: "\(error)")
        }
    }

    /// An unknown column is an error, because it could say that a key is revoked or disabled.
    private func columns(in header: [String]) throws(Flaw) -> [String] {
        var names: [String] = header.map { PlainText.trimmed(PlainText.visible($0)).lowercased() }
        while names.last == "" { names.removeLast() }
        for (offset, name) in names.enumerated() {
            guard APIKeyEntry.fieldNames.contains(name) else {
                throw flaw(
                    "column \(offset + 1) has an unknown name; the first row must name columns from this list: "
                        + APIKeyEntry.fieldNames.joined(separator: ", "))
            }
            guard !names.prefix(offset).contains(name) else { throw flaw("the column \(name) appears twice") }
        }
        guard !names.isEmpty else { throw flaw("the first row must name the columns") }
        return names
    }

    private static func value(of text: String, in column: String) -> JSON {
        switch column {
        case "metadata": return (try? JSON(parsing: text)) ?? .string(text)
        case "scopes", "audience":
            if text.hasPrefix("[") { return (try? JSON(parsing: text)) ?? .bool(false) }
            // PostgreSQL writes an array as {one,"two"}.
            let isArray: Bool = text.hasPrefix("{") && text.hasSuffix("}")
            let list: Substring = isArray ? text.dropFirst().dropLast() : text[...]
            let words = list.utf8.split { $0 == 0x20 || $0 == UInt8(ascii: ",") || isArray && $0 == UInt8(ascii: "\"") }
            return .strings(words.map { String(decoding: $0, as: UTF8.self) })
        default: return .string(text)
        }
    }
}
