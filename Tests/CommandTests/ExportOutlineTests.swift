import EventLoop
import Notation
import TestTraits
import Testing

@testable import credence

@Suite("What the name and the outer lines of a damaged file tell")
struct ExportOutlineTests {
    @Test("names are read with any prefix and any further suffix")
    func names() {
        let scheduled = BackupFileName("a.b/my-job-20260131T120000Z.2.audit.gz")
        #expect(scheduled.kind == .export && scheduled.stem == "my-job-20260131T120000Z")
        #expect(scheduled.time == RFC3339.seconds("2026-01-31T12:00:00Z") && scheduled.lastEntry == nil)
        let stopped = BackupFileName("b/db-1-7-42-00112233aabb.audit.zst").lastEntry
        #expect(stopped?.index == 42 && stopped?.chainPrefix == [0, 0x11, 0x22, 0x33, 0xAA, 0xBB])
        #expect(BackupFileName("x.snapshot.xz").kind == .backup && BackupFileName("audit.tar.gz").kind == .archive)
        #expect(BackupFileName("syslog.2.gz").kind == nil)
    }

    @Test("a name with random edits has a time or an index only if it still has their form")
    func editedNames() {
        var random = SplitMix64(seed: 1)
        for _ in 0..<2_000 {
            var name = Array(Bool.random(using: &random) ? "j-20260131T120000Z.audit" : "m-7-42-00112233aabb.audit")
            name[.random(in: name.indices, using: &random)] = Array("-./9Zé٣").randomElement(using: &random) ?? "-"
            let text = String(name)
            let parsed = BackupFileName(text)
            if let time = parsed.time { #expect(text.contains(RFC3339.text(time).filter { $0 != "-" && $0 != ":" })) }
            if let last = parsed.lastEntry { #expect(text.contains("-\(last.index)-\(Hex.encode(last.chainPrefix))")) }
        }
    }

    @Test("an export that is cut anywhere has no end, and continues nothing")
    func truncation() throws {
        let texts = AuditCommandTests.texts(4)
        let path = try AuditCommandTests.export(texts).path
        defer { TemporaryDirectory.remove(path) }
        let second = LogPoint(index: 2, chain: texts[1].chain)
        let whole = ExportOutline(reading: path)
        #expect(whole.base?.index == 0 && whole.end == LogPoint(index: 4, chain: texts[3].chain))
        #expect(whole.continues(second) && !whole.continues(LogPoint(index: 2, chain: texts[2].chain)))

        let bytes = try PrivateFile.read(path, bytesMax: 1 << 20)
        var random = SplitMix64(seed: 2)
        for _ in 0..<50 {
            try PrivateFile.write(Array(bytes.prefix(.random(in: 0..<bytes.count - 1, using: &random))), to: path)
            let cut = ExportOutline(reading: path)
            #expect(cut.end == nil && !cut.continues(second) && (cut.base == nil || cut.base == whole.base))
        }
    }
}
