import EventLoop
import FoundationEssentials
import Testing

@testable import Commands
@testable import credence

@Suite("The directory of a backup job")
final class BackupDirectoryTests {
    private static let day: Int64 = 86_400
    private let path = "/tmp/credence-backups-\(UInt64.random(in: 0 ... .max))"
    private let directory: BackupDirectory

    init() throws { directory = try BackupDirectory(path, prefix: "job") }

    deinit { TemporaryDirectory.remove(path) }

    private var names: [String] { get throws { try SharedDirectory.fileNames(in: path) } }

    private func create(_ name: String, at time: Int64) throws {
        try PrivateFile.write([UInt8](repeating: 0, count: 100), to: "\(path)/\(name)")
        try FileManager.default.setAttributes(
            [.modificationDate: Date(timeIntervalSince1970: Double(time))], ofItemAtPath: "\(path)/\(name)")
    }

    /// Returns the name of the file that has the entries afterwards.
    private func publish(_ texts: [AuditItemText]) throws -> String {
        let part = try AuditCommandTests.export(texts).path
        defer { TemporaryDirectory.remove(part) }
        return String(try BackupDirectory.publish(part, among: ["a", "b", "c"].map { "\(path)/\($0)" }).suffix(1))
    }

    private func lastIndex(of name: String) -> UInt64? {
        ExportContents(reading: "\(path)/\(name)").spans.last?.end.index
    }

    @Test("an export is replaced only by one that contains it")
    func replacing() throws {
        let texts = AuditCommandTests.texts(6)
        #expect(try publish(Array(texts[..<3])) == "a" && publish(texts) == "a" && lastIndex(of: "a") == 6)
        #expect(try publish(Array(texts[..<4])) == "a" && lastIndex(of: "a") == 6)
        #expect(try publish(AuditCommandTests.texts(8, after: 1, chain: texts[0].chain)) == "b")
        #expect(try publish(AuditCommandTests.texts(20, after: 1, chain: [UInt8](repeating: 1, count: 32))) == "c")

        try PrivateFile.write(Array("damaged".utf8), to: "\(path)/a")
        #expect(throws: CommandFailure.self) { try self.publish(texts) }
        #expect(lastIndex(of: "b") == 9 && lastIndex(of: "c") == 21)
    }

    @Test("retention by age deletes only the job's old files")
    func age() throws {
        for name in [
            "job-1.snapshot", "job-1.audit", "job-1.2.audit", "job-2.snapshot.part-00", "job-notes", "x.audit",
        ] {
            try create(name, at: Self.day)
        }
        try create("job-3.snapshot", at: 3 * Self.day)
        try BackupRetention(directory: directory, keepDays: 7).deleteExpired(now: 9 * Self.day, except: "")
        #expect(try names == ["job-3.snapshot", "job-notes", "x.audit"])
    }

    @Test(
        "a full volume loses the last backup of a day last, and never the newest one",
        arguments: [(9, "1 2 3 4"), (7, "2 3 4"), (6, "2 4"), (1, "4")])
    func space(filesMax: Int, kept: String) throws {
        for (number, time) in [(1, 10), (2, 20), (3, Self.day + 10), (4, Self.day + 20)] {
            try create("job-\(number).snapshot", at: time)
            try create("job-\(number).audit", at: time + 5)
        }
        try BackupRetention(directory: directory, keepDays: 7).makeRoom {
            ((try? self.names.count) ?? 0) < filesMax ? .max : 0
        }
        let backups = try names.filter { $0.hasSuffix(".snapshot") }
        #expect(backups == kept.split(separator: " ").map { "job-\($0).snapshot" })
        #expect(try names.contains("job-4.audit") && names.contains("job-1.audit") == kept.hasPrefix("1"))
    }
}
