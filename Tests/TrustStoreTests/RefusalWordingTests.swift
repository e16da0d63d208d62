import Foundation
import Notation
import Testing

@testable import TrustStore

@Suite("The wording of refusals")
struct RefusalWordingTests {
    /// The module's source without the table, with concatenated literals joined and quotes unescaped.
    private static func source() throws -> String {
        let directory: URL = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "../../Sources/TrustStore"
        ).standardized
        let paths: [String] = try FileManager.default.subpathsOfDirectory(atPath: directory.path).filter {
            $0.hasSuffix(".swift") && !$0.contains("RefusalWording")
        }
        return try paths.map { try String(contentsOf: directory.appending(path: $0), encoding: .utf8) }
            .flatMap { $0.split(separator: "\n") }
            .map { $0.trimmingCharacters(in: .whitespaces) }
            .joined(separator: " ")
            .replacingOccurrences(of: "\" + \"", with: "")
            .replacingOccurrences(of: "\\\"", with: "\"")
    }

    private static func filling(_ pattern: String, with values: [String]) -> String {
        zip(RefusalWording.fixedParts(of: pattern), values + [""]).map { "\($0)\($1)" }.joined()
    }

    @Test("the stored messages that the table rewords are unchanged in the source")
    func storedMessagesAreUnchanged() throws {
        let source: String = try Self.source()
        for row in RefusalWording.all {
            // `CommandRefusal.invalid` adds the name of the field.
            let isAboutField: Bool = row.stored.hasPrefix("field \"")
            let rule: Substring = isAboutField ? row.stored.split(separator: " ", maxSplits: 2)[2] : row.stored[...]
            for part in RefusalWording.fixedParts(of: String(rule)) where !part.isEmpty {
                let isPresent: Bool = source.contains(part)
                #expect(isPresent, "stored messages must never change: \(row.stored)")
            }
        }
    }

    @Test("every row is reachable and keeps random values in order")
    func valuesAreKept() {
        var random = SplitMix64(seed: 1)
        for row in RefusalWording.all {
            let count: Int = RefusalWording.fixedParts(of: row.stored).count - 1
            #expect(RefusalWording.fixedParts(of: row.displayed).count - 1 == count, "\(row.stored)")
            for _ in 0..<10 {
                let values: [String] = (0..<count).map { _ in "é{}\(random.next())" }
                let refusal = CommandRefusal(.invalid, Self.filling(row.stored, with: values))
                #expect(RefusalWording.text(for: refusal) == Self.filling(row.displayed, with: values))
            }
        }
    }

    @Test(
        "a message without a row is shown as it is stored",
        arguments: [
            "", "Certificate not found", "there are ", "the key may be activated in s", "no former CA is in use!",
        ])
    func otherMessagesAreKept(message: String) {
        #expect(RefusalWording.text(for: CommandRefusal(.invalid, message)) == message)
    }

    @Test("a rule is reworded without the name of its field")
    func rule() {
        #expect(RefusalWording.text(forRule: "must hold 1 to 8 ids") == "must contain 1 to 8 ids")
        #expect(RefusalWording.text(forRule: "must be 32 bytes") == "must be 32 bytes")
    }
}
