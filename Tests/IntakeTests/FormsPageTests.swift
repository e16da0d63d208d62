import FoundationEssentials
import Intake
import Testing

/// Checks the examples in docs/reference/limits.md against the parsers.
@Suite("Documented input formats")
struct FormsPageTests {
    /// Returns the table rows under a heading: the backquoted examples in the first column, and the second column.
    private static func rows(_ heading: String) throws -> [(examples: [String], meaning: String)] {
        let path = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "../../docs/reference/limits.md"
        )
        .standardized
        let page = String(decoding: try Data(contentsOf: path), as: UTF8.self)
        let sections = page.split(separator: "\n## ").map(String.init)
        let section = try #require(sections.first { $0.hasPrefix(heading + "\n") })
        return section.split(separator: "\n").filter { $0.hasPrefix("| `") }.map { line in
            let cells = line.split(separator: "|").map { $0.trimmingPrefix(" ") }
            let parts = cells[0].split(separator: "`", omittingEmptySubsequences: false)
            return (
                parts.enumerated().filter { !$0.offset.isMultiple(of: 2) }.map { String($0.element) },
                PlainText.trimmed(cells[1])
            )
        }
    }

    @Test("each documented duration parses to the documented number of seconds")
    func durations() throws {
        let rows = try Self.rows("Durations")
        #expect(rows.count >= 8)
        for (examples, meaning) in rows {
            for example in examples { #expect(try DurationText.seconds(example) == Int64(meaning), "\(example)") }
        }
    }

    @Test("each documented time parses, and the examples of one instant are equal")
    func times() throws {
        let rows = try Self.rows("Times")
        #expect(rows.count == 5)
        for (examples, _) in rows {
            for example in examples {
                #expect(throws: Never.self, "\(example)") { try TimeText.seconds(example, now: 1_769_860_800, .past) }
            }
        }
        let moments = try rows[0].examples.map { try TimeText.seconds($0, now: 0, .past) }
        #expect(Set(moments) == [1_769_860_800...1_769_860_800])
    }
}
