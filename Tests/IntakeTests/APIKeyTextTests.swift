import Notation
import Testing

@testable import Intake

@Suite("The text of API keys, and rows of CSV files")
struct APIKeyTextTests {
    private static func key(_ random: inout SplitMix64, prefix: String = "acme") -> String {
        APIKeyText.make(prefix: prefix) { (0..<$0).map { _ in UInt8.random(in: 0...255, using: &random) } }
    }

    private static func rows(_ text: String) throws(DelimitedRows.Flaw) -> [(line: Int, cells: [String])] {
        var reader = DelimitedRows(Array(text.utf8))
        var rows: [(line: Int, cells: [String])] = []
        while let cells = try reader.next() { rows.append((reader.line, cells)) }
        return rows
    }

    @Test("the checksum is the CRC-32 that zlib computes, in base62")
    func checksum() {
        let key = APIKeyText.make(prefix: "crd") { [UInt8](repeating: 10, count: $0) }
        #expect(key == "crd_" + String(repeating: "A", count: 43) + "3Tfw3q")
    }

    @Test("every change of one character makes a key malformed", arguments: 0..<UInt64(20))
    func typingErrors(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let key = Array(Self.key(&random, prefix: "sk_live").utf8)
        #expect(APIKeyText.isWellFormed(key[...]))
        for position in key.indices {
            var changed = key
            changed[position] = UInt8.random(in: 0...255, using: &random)
            #expect(changed == key || !APIKeyText.isWellFormed(changed[...]))
            #expect(!APIKeyText.isWellFormed(key.prefix(position)))
        }
    }

    @Test(
        "a prefix that would break a header or a scanner's pattern is invalid",
        arguments: ["", "1a", "_a", "a_", "a-b", "a.b", "a b", "é", String(repeating: "a", count: 25)])
    func prefixes(prefix: String) { #expect(!APIKeyText.isValid(prefix: prefix)) }

    @Test("a pasted key is found in the text around it")
    func pasted() throws {
        var random = SplitMix64(seed: 1)
        let key = Self.key(&random)
        let other = Self.key(&random)
        for text in ["Bearer \(key)\n", "\"\(key)\".", "API_KEY=\(key)", "https://git:\(key)@git.example/repo"] {
            #expect(try PastedToken.jws(in: text) == key)
        }
        #expect(throws: PastedToken.Flaw.several(2)) { try PastedToken.jws(in: "\(key) \(other)") }
    }

    @Test("rows are read back as they were written, with every separator and line end", arguments: 0..<UInt64(200))
    func roundTrip(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        func pick(_ texts: [String]) -> String { texts.randomElement(using: &random) ?? "" }
        let separator = pick([",", ";", "\t", "|"])
        let end = pick(["\n", "\r\n", "\r"])
        let pieces = ["a", "é", ",", ";", "\t", "|", "\"", "\n", " ", ""]
        let written =
            [["one", "two"]] + (0..<5).map { _ in ["x" + pick(pieces) + pick(pieces), pick(pieces) + pick(pieces)] }
        let text = written.map { row in
            row.map { cell in
                let needsQuotes = cell.contains { "\"\n\(separator)".contains($0) } || Bool.random(using: &random)
                return needsQuotes ? "\"\(cell.replacing("\"", with: "\"\""))\"" : cell
            }.joined(separator: separator) + pick([end, end + end, end + separator + end])
        }.joined()
        #expect(try Self.rows(text).map(\.cells) == written)
        // Damaged input ends with rows or with an error.
        var damaged = Array(text.utf8)
        damaged[Int.random(in: damaged.indices, using: &random)] = Array(pick(["\"", "\r", ",", "s"]).utf8)[0]
        let prefix = String(decoding: damaged.prefix(Int.random(in: damaged.indices, using: &random)), as: UTF8.self)
        #expect((try? Self.rows(prefix))?.count ?? 0 <= prefix.utf8.count)
    }

    @Test("line numbers count empty rows and line breaks inside quotes")
    func lines() throws {
        #expect(try Self.rows("sep=;\r\na;b,c\r\n\r\n\"x\r\ny\";z\r\nlast;").map(\.line) == [2, 4, 6])
    }

    @Test("broken quotes and overlong rows are errors")
    func flaws() {
        #expect(throws: DelimitedRows.Flaw.unclosedQuote) { try Self.rows("a,\"b\n") }
        #expect(throws: DelimitedRows.Flaw.textAfterQuote) { try Self.rows("a,\"b\"c\n") }
        for filler in ["x", ","] {
            #expect(throws: DelimitedRows.Flaw.rowTooLong) {
                try Self.rows(String(repeating: filler, count: DelimitedRows.rowBytesMax + 1))
            }
        }
    }
}
