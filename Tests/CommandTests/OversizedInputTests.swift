import FoundationEssentials
import Testing

@testable import Commands
@testable import credence

@Suite("Commands stop reading input that exceeds a limit")
struct OversizedInputTests {
    @Test("a file of token IDs is rejected at a line that is too long")
    func longLine() throws {
        let id = "AAAAAAAAAAAAAAAAAAAAAA"
        let rule = String(repeating: "-", count: TokenIDList.lineCharactersMax)
        #expect(try TokenIDList.ids(in: "\(id)\n\(rule)\n", file: "ids", anyFormat: false) == [id])
        let error = #expect(throws: CommandFailure.self) {
            try TokenIDList.ids(in: "\(id)\n\(rule)-\n", file: "ids", anyFormat: false)
        }
        #expect(error?.message.hasPrefix("line 2 of ids is longer than") == true)
    }

    @Test("only the beginning of a stream that is no backup is copied to disk")
    func noBackup() throws {
        let source = try BackupSpool()
        let spool = try BackupSpool()
        defer { withExtendedLifetime((source, spool)) {} }
        try source.append([UInt8](repeating: 0, count: 4 << 20))
        try spool.fill(from: source.path)
        #expect((1...256 << 10).contains(try Data(contentsOf: URL(filePath: spool.path)).count))
    }
}
