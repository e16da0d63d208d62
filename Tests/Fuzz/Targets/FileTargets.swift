import Intake
import JOSE
import Notation
import Tokens

@testable import Commands

/// What an operator gives to a command.
enum FileTargets {
    private static let now: Int64 = 1_700_000_000

    static func cbor(_ input: [UInt8]) {
        _ = (try? NodeKeystore.forest(input), try? NodeKeystore.lotus(input))
        guard CBOR(parsing: input) != nil else { return }
        require(CBOR(parsing: input + [0]) == nil, "a byte after the item is accepted")
        require(CBOR(parsing: input.dropLast()) == nil, "a truncated item is accepted")
    }

    static func configuration(_ input: [UInt8]) {
        _ = try? ConfigurationReader.read(PlainText.searchable(input), valuesMax: 2_000)
    }

    /// Durations, times, pasted tokens and IDs, and the encodings of bytes as text.
    static func text(_ input: [UInt8]) {
        let text: String = PlainText.searchable(input)
        _ = (try? DurationText.seconds(text), try? TimeText.seconds(text, now: now, .past))
        _ = (try? TimeText.seconds(text, now: now, .future), try? PastedToken.jws(in: text))
        _ = (try? PastedToken.object(in: text), AddTokenText(text), AddTokenText(sent: text))
        _ = (TokenIDText.unwrapped(text), FingerprintText.whole(text), FingerprintText.hint(for: text))
        if let seconds: Int64 = RFC3339.seconds(text), (0...RFC3339.secondsMax).contains(seconds) {
            require(RFC3339.seconds(RFC3339.text(seconds)) == seconds, "the time does not round-trip")
        }
        require(Base64URL.decode(text).map { Base64URL.encode($0) } ?? text == text, "base64url has two spellings")
        require(Base64.decode(Base64.encode(input)) == input, "base64 does not round-trip")
        require(Hex.decode(Hex.encode(input)) == input, "hexadecimal digits do not round-trip")
    }

    static func csv(_ input: [UInt8]) {
        let rows: [[String]] = rows(in: input)
        let lines: [String] = rows.map { cells in
            cells.map { cell in
                "\"" + cell.utf8.flatMap { $0 == UInt8(ascii: "\"") ? [$0, $0] : [$0] }.text + "\""
            }.joined(separator: ",")
        }
        guard lines.allSatisfy({ $0.utf8.count <= DelimitedRows.rowBytesMax }) else { return }
        require(Self.rows(in: Array(lines.joined(separator: "\n").utf8)) == rows, "the rows do not round-trip")
    }

    private static func rows(in bytes: [UInt8]) -> [[String]] {
        var reader = DelimitedRows(bytes)
        var rows: [[String]] = []
        while let row: [String] = try? reader.next() { rows.append(row) }
        return rows
    }

    /// The import checks the whole file before it sends anything, so a checked file must give all of its entries.
    static func apiKeys(_ input: [UInt8]) {
        var file = APIKeyFile(secondsMax: 86_400_000, now: now)
        guard (try? file.read(input)) != nil, var keys: APIKeyBatches = try? file.finish() else { return }
        var remaining: Int = keys.count
        while case let batch = keys.next(countMax: 2, bytesMax: 256), !batch.isEmpty {
            remaining -= batch.count { $0 != .null }
        }
        require(remaining == 0, "the batches have other entries than the check counted")
    }
}
