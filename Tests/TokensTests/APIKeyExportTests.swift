import JOSE
import Testing
import TrustStore

@testable import Tokens

@Suite("Exporting API keys")
struct APIKeyExportTests {
    @Test(
        "an import reads every line back, also one with backslashes",
        arguments: [#"CORP\ann"#, #"\\host\\ann"#, #"M\u00fcller "x""#])
    func lines(subject: String) throws {
        let entry: JSON = [
            "sha512_prefix": .string(String(repeating: "ab", count: 32)), "subject": .string(subject),
            "audience": ["a b"],
        ]
        var file = APIKeyFile(secondsMax: 0, now: 1_800_000_000)
        try file.read(Array((APIKeyExport.line(of: entry) + "\n").utf8))
        let keys = try file.finish()
        let key = try #require(keys.preview.first)
        #expect(
            key.subject == subject && key.audiences == ["a b"] && key.secret.isSHA512 && keys.possiblyEscapedLine == nil
        )
    }
}
