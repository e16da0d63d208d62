import Crypto
import FoundationEssentials
import Notation
import Testing

@testable import API
@testable import Commands
@testable import credence

@Suite("The values of serve --console")
struct ConsoleOptionTests {
    @Test("accepts on, off, or a directory that contains index.html")
    func values() throws {
        #expect(try ConsoleOption("On") == .on && ConsoleOption("off") == .off)
        let folder = "/tmp/credence-api-test-\(Hex.encode(SecureRandom.bytes(8)))"
        defer { TemporaryDirectory.remove(folder) }
        for bad in ["perhaps", folder] { #expect(throws: CommandFailure.self) { try ConsoleOption(bad) } }
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try Data("page".utf8).write(to: URL(filePath: "\(folder)/index.html"))
        let source = try ConsoleOption(folder).source
        #expect(ServedConsoleFile.named("index.html", in: source)?.plain == Array("page".utf8))
        #expect(
            ServedConsoleFile.named("../index.html", in: source) == nil
                && ServedConsoleFile.named("other.js", in: source) == nil)
    }
}
