import Notation
import Raft
import Testing
import TrustStore

@testable import Storage

@Suite("Packed reports of last use")
struct PackedUseReportTests {
    private let scratch = Scratch()

    private func report(_ index: UInt64, _ ids: [String]) -> Entry {
        let note = NoteUse(ids.map { UsedCredential(.token, $0) }, on: UTCDay(containing: 0))
        let proposal = TrustStore.Proposal(
            requestID: RequestID(high: 1, low: index), proposedAfter: .zero,
            actor: Actor(id: "a", method: "token", address: nil), change: note)
        return Entry(
            index: LogIndex(index), term: Term(1), kind: .command,
            payload: Command(proposal, stampedAtMilliseconds: 5).encode())
    }

    private var entries: [Entry] {
        (1...60).map { report($0, (1_000..<1_400).map { "AAAAAAAAAAAAAAAAAA\($0)" }) }
    }

    private func archive(_ name: String) throws -> AuditArchive {
        let log = try LogStore.create(path: scratch.file(name + ".log"), identity: Samples.identity, entries: entries)
        let archive = AuditArchive(path: scratch.file(name), identity: Samples.identity)
        try archive.takeAll(of: log, through: 60)
        try archive.close()
        return AuditArchive(path: archive.path, identity: Samples.identity)
    }

    @Test("the archive is much smaller, and every reader gets the original entries")
    func readers() throws {
        let packed = try archive("packed")
        #expect(scratch.read("packed").count * 3 < entries.reduce(0) { $0 + $1.payload.count })
        let log = try LogStore.open(path: scratch.file("packed.log"), identity: Samples.identity)
        #expect(try AuditFileCheck.check([packed.path]).chain == log.lastChain)
        let run = try AuditArchive.read(path: packed.path, after: .zero, through: .max, countMax: 99, bytesMax: .max)
        #expect(run?.records.map(\.entry) == entries)
        let page = AuditPageReader(endOf: LogIndex(1)...LogIndex(60), countMax: 99, bytesMax: 35_000)
        #expect(try page.read(from: packed)?.records.map(\.entry) == Array(entries.suffix(3)))
        #expect(try packed.read { try FileHeader.read($0, file: "", formats: 4...5)["format"] } == "5")

        let partial = try AuditArchive.read(
            path: packed.path, after: .zero, through: .max, countMax: 1, bytesMax: .max, useReports: .partial)
        #expect(try Command(decoding: partial?.records[0].entry.payload ?? []).change is NoteUse)
        _ = try packed.forget(.entries(10), now: 0)
        #expect(try AuditFileCheck.check([packed.path]).entryCount == 10)
    }

    @Test(
        "a changed or missing ID fails the check",
        arguments: ["UPDATE used_ids SET item = x'2241222c'", "DELETE FROM used_ids"])
    func damage(statement: String) throws {
        let packed = try archive("packed")
        try packed.write { try $0.execute(statement + " WHERE number = 7") }
        #expect(throws: AuditFileError.self) { try AuditFileCheck.check([packed.path]) }
    }

    @Test(
        "any report is restored exactly, also when the table is full, and no damage crashes", arguments: UInt64(0)..<50)
    func roundTrip(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        let alphabet = Array(#"abcdefghijklmnopqrstuvwxyz0123456789",\]"#).prefix(seed % 2 == 0 ? 36 : 40)
        let ids = (0..<Int.random(in: 100...400, using: &random)).map { _ in
            String((0..<12).compactMap { _ in alphabet.randomElement(using: &random) })
        }
        let payload = report(1, ids).payload
        var items: [Int: ArraySlice<UInt8>] = [:]
        let result = PackedUseReport.pack(payload) { item in
            guard items.count < 300 else { return nil }
            let number = items.count * 50_021
            items[number] = item
            return number
        }
        var packed = try #require(result)
        #expect(try PackedUseReport.unpack(packed) { items[$0] } == payload)
        packed.removeLast(Int.random(in: 1..<packed.count, using: &random))
        packed[Int.random(in: packed.indices, using: &random)] = 0
        #expect((try? PackedUseReport.unpack(packed) { items[$0] }) != payload)
    }
}
