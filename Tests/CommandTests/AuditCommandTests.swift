import Cluster
import Crypto
import FoundationEssentials
import JOSE
import Testing
import TrustStore

@testable import Commands
@testable import credence

@Suite("Exports of the audit record")
struct AuditCommandTests {
    static func texts(_ count: Int64, after base: Int64 = 0, chain start: [UInt8] = [UInt8](repeating: 0, count: 32)) -> [AuditItemText] {
        var chain = start
        return (1...count).map { number in
            let (index, bytes) = (base + number, Array("entry \(base + number)".utf8))
            var hash = SHA256Stream()
            hash.update(chain)
            for part in [UInt64(index), 3, 2] { hash.update(part) }
            hash.update(bytes)
            let isFirst = number == 1
            let before = chain
            chain = hash.finalize()
            return AuditItemText(
                index: index, term: 3, kind: 2, bytes: bytes, chain: chain, base: isFirst ? .init(index: base, chain: before) : nil)
        }
    }

    static func export(_ texts: [AuditItemText]) throws -> (path: String, check: AuditCheck) {
        let path = "/tmp/credence-export-\(UInt64.random(in: 0 ... .max))"
        let writer = try AuditExportFile.Writer(creating: path)
        var check = AuditCheck()
        for text in texts {
            try text.take(into: &check)
            try writer.write(text)
        }
        try writer.finish(check)
        return (path, check)
    }

    private static func verify(_ path: String) throws -> AuditCheck {
        var check = AuditCheck()
        try AuditCommand.Verify.check(path, into: &check)
        return check
    }

    @Test("a time is written as people say it, and a day has an end", arguments: [
        ("today", 1_800_057_600, 1_800_143_999), ("yesterday", 1_799_971_200, 1_800_057_599), ("2027-01-01", 1_798_761_600, 1_798_847_999),
        ("1800000000", 1_800_000_000, 1_800_000_000), ("1h", 1_800_096_400, 1_800_096_400),
    ] as [(String, Int64, Int64)])
    func times(text: String, since: Int64, until: Int64) throws {
        #expect(try AuditFilter.seconds(text, now: 1_800_100_000) == since)
        #expect(try AuditFilter.seconds(text, now: 1_800_100_000, isEnd: true) == until)
    }

    @Test("what was exported is whole when it is read again, over a gap too")
    func whole() throws {
        let (path, check) = try Self.export(Self.texts(20) + Self.texts(5, after: 40, chain: SHA256.hash([1])))
        defer { TemporaryDirectory.remove(path) }
        #expect(try Self.verify(path) == check)
        #expect(check.stretches.map(\.after) == [0, 40] && check.stretches.map(\.end) == [20, 45] && check.entryCount == 25)
    }

    @Test("each stretch that is missing is named, and a place that no log has is damage")
    func gaps() throws {
        var check = AuditCheck()
        for text in [10, 20, 30].flatMap({ Self.texts(2, after: $0) }) { try text.take(into: &check) }
        for words in ["starts at entry 11", "13 to 20 are not stored", "23 to 30 are not stored"] {
            #expect(check.lines.contains { $0.contains(words) }, "\(check.lines)")
        }
        #expect(throws: AuditFault.self) { try check.begin(at: .max, chain: SHA256.hash([1])) }
    }

    @Test("a changed bit anywhere is found, and in an entry's line its index is named", arguments: [0, 3, 7])
    func everyByte(bit: Int) throws {
        let (path, _) = try Self.export(Self.texts(4))
        defer { TemporaryDirectory.remove(path) }
        let original = try [UInt8](Data(contentsOf: URL(filePath: path)))
        var line = -1
        for place in original.indices {
            var changed = original
            changed[place] ^= 1 << UInt8(bit)
            try Data(changed).write(to: URL(filePath: path))
            let error = #expect(throws: AuditFault.self, "byte \(place)") { try Self.verify(path) }
            if case .entry(let index, _) = error, (1...4).contains(line) { #expect(index == UInt64(line), "byte \(place)") }
            if original[place] == UInt8(ascii: "\n") { line += 1 }
        }
    }

    @Test("a line that is missing, twice, or cut off is found", arguments: [1, 2, 3, 4, 5])
    func lines(number: Int) throws {
        let (path, _) = try Self.export(Self.texts(4))
        defer { TemporaryDirectory.remove(path) }
        let lines = try String(decoding: Data(contentsOf: URL(filePath: path)), as: UTF8.self).split(separator: "\n").map(String.init)
        var without = lines, twice = lines
        without.remove(at: number)
        twice.insert(lines[number], at: number)
        for changed in [without, twice, Array(lines.prefix(number))] where changed != lines {
            // The base may be said again: it says nothing new.
            if number == 1, changed == twice { continue }
            try Data((changed.joined(separator: "\n") + "\n").utf8).write(to: URL(filePath: path))
            #expect(throws: AuditFault.self, "\(changed)") { try Self.verify(path) }
        }
    }

    @Test("blank lines after the end marker are ignored, and data after them is not", arguments: ["\n", "\r\n\n"])
    func trailingBlankLines(blank: String) throws {
        let (path, check) = try Self.export(Self.texts(2))
        defer { TemporaryDirectory.remove(path) }
        let padded = try Data(contentsOf: URL(filePath: path)) + Data(blank.utf8)
        try padded.write(to: URL(filePath: path))
        #expect(try Self.verify(path) == check)
        try (padded + Data("{}\n".utf8)).write(to: URL(filePath: path))
        #expect(throws: AuditFault.self) { try Self.verify(path) }
    }

    @Test("an export never takes the place of a file")
    func noOverwriting() throws {
        let (path, _) = try Self.export(Self.texts(1))
        defer { TemporaryDirectory.remove(path) }
        #expect(throws: CommandFailure.self) { try AuditExportFile.Writer(creating: path) }
    }

    @Test("what to keep is all, a number or days", arguments: [("all", AuditRetention.everything), ("1", .entries(1)), ("1000000000", .entries(1_000_000_000)), ("1d", .seconds(86_400)), ("36500d", .seconds(3_153_600_000))])
    func retention(text: String, expected: AuditRetention) throws {
        #expect(try ServeSettings.retention(text) == expected)
    }

    @Test("anything else is usage", arguments: ["0", "-1", "1000000001", "0d", "36501d", "d", "1h", ""])
    func noRetention(text: String) {
        #expect(throws: CommandFailure.self) { try ServeSettings.retention(text) }
    }
}
